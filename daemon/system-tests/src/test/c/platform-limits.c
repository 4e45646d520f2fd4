/*
 * Preloaded, it simulates a limit of the platform that PLATFORM names in the environment:
 *
 *   gvisor  madvise accepts MADV_POPULATE_READ and MADV_POPULATE_WRITE only for an empty range.
 *   btrfs   Log files have the creation time 0, as after a power failure.
 *   share   Files belong to another user, so their times cannot be set.
 *   macos   A file's creation time is never later than its modification time.
 *
 *   cc -shared -fPIC -o platform-limits.so platform-limits.c
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>

typedef void *lookup(void *, const char *);

enum { POPULATE_READ = 22, POPULATE_WRITE = 23 };

static int is(const char *platform) {
    const char *chosen = getenv("PLATFORM");
    return chosen != NULL && strcmp(chosen, platform) == 0;
}

static int fail(int error) {
    errno = error;
    return -1;
}

static void *real_dlsym(void *library, const char *name) {
    static const char *const versions[] = {"GLIBC_2.34", "GLIBC_2.2.5", "GLIBC_2.17"};
    for (size_t i = 0; i < sizeof versions / sizeof *versions; i++) {
        lookup *found = (lookup *)dlvsym(RTLD_NEXT, "dlsym", versions[i]);
        if (found != NULL) return found(library, name);
    }
    return NULL;
}

#define REAL(name) ((__typeof__(name) *)real_dlsym(RTLD_NEXT, #name))

static int gvisor_madvise(void *address, size_t length, int advice) {
    if (length == 0) return 0;
    return advice == POPULATE_READ || advice == POPULATE_WRITE ? fail(EINVAL) : madvise(address, length, advice);
}

int statx(int directory, const char *path, int flags, unsigned mask, struct statx *status) {
    if (REAL(statx)(directory, path, flags, mask, status) != 0) return -1;
    if (is("btrfs") && strstr(path, ".cq4") != NULL) memset(&status->stx_btime, 0, sizeof status->stx_btime);
    if (is("macos") && status->stx_mtime.tv_sec < status->stx_btime.tv_sec) status->stx_btime = status->stx_mtime;
    return 0;
}

/* Which of these two Java calls depends on its version. */
int futimens(int file, const struct timespec times[2]) {
    return is("share") ? fail(EPERM) : REAL(futimens)(file, times);
}

int utimensat(int directory, const char *path, const struct timespec times[2], int flags) {
    return is("share") ? fail(EPERM) : REAL(utimensat)(directory, path, times, flags);
}

/* The node looks madvise up in the C library itself, which bypasses a preloaded function. */
void *dlsym(void *library, const char *name) {
    return is("gvisor") && strcmp(name, "madvise") == 0 ? (void *)gvisor_madvise : real_dlsym(library, name);
}
