/*
 * Preloaded, it makes a node find a C library such as a Mac's: without fallocate and posix_fadvise, and with a madvise that
 * keeps what was in the memory. Without statx, Java knows no file's birth.
 *
 *   cc -shared -fPIC -o small-libc.so small-libc.c
 *
 * The node looks the functions up by name. What the JVM calls for itself stays as it is.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stddef.h>
#include <string.h>

typedef void *lookup(void *, const char *);

/* Higher numbers are Linux's own. */
enum { LAST_KNOWN_ADVICE = 10 };

static int keep(void *address, size_t length, int advice) {
    (void)address, (void)length;
    return advice <= LAST_KNOWN_ADVICE ? 0 : -1;
}

/* In the order of glibc's versions since which a machine has this function: any, x86-64, 64-bit Arm. */
static lookup *find_lookup(void) {
    static const char *const versions[] = {"GLIBC_2.34", "GLIBC_2.2.5", "GLIBC_2.17"};
    for (size_t i = 0; i < sizeof versions / sizeof *versions; i++) {
        lookup *found = (lookup *)dlvsym(RTLD_NEXT, "dlsym", versions[i]);
        if (found != NULL) return found;
    }
    return NULL;
}

void *dlsym(void *library, const char *name) {
    static lookup *real;
    if (strcmp(name, "fallocate") == 0 || strcmp(name, "posix_fadvise") == 0 || strcmp(name, "statx") == 0) return NULL;
    if (strcmp(name, "madvise") == 0) return (void *)keep;
    if (real == NULL) real = find_lookup();
    return real == NULL ? NULL : real(library, name);
}
