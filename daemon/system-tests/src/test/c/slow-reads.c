/*
 * Preloaded, it delays each read of a log file by 50 ms while the file $SLOW_READS exists, as a disk with nothing cached would.
 * It appends the reading thread's name to that file.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/uio.h>
#include <unistd.h>

static int is_slow(int descriptor) {
    char link[32], path[1024] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return access(getenv("SLOW_READS"), F_OK) == 0 && readlink(link, path, sizeof path - 1) > 0 && strstr(path, ".cq4") != NULL;
}

ssize_t pread64(int descriptor, void *target, size_t length, off64_t offset) {
    if (is_slow(descriptor)) {
        char name[16] = "";
        int report = open(getenv("SLOW_READS"), O_WRONLY | O_APPEND);
        prctl(PR_GET_NAME, name);
        dprintf(report, "%s\n", name);
        close(report);
        usleep(50000);
    }
    return ((__typeof__(&pread64))dlsym(RTLD_NEXT, "pread64"))(descriptor, target, length, offset);
}

/* With $HIDDEN_CACHE, nothing ever appears to be cached, as on ZFS, or with the value "gvisor", everything. */
static int is_gvisor(void) {
    return getenv("HIDDEN_CACHE") && strcmp(getenv("HIDDEN_CACHE"), "gvisor") == 0;
}

int mincore(void *address, size_t length, unsigned char *pages) {
    if (is_gvisor()) {
        memset(pages, 1, (length + getpagesize() - 1) / getpagesize());
        return 0;
    }
    return getenv("HIDDEN_CACHE") ? -1 : ((__typeof__(&mincore))dlsym(RTLD_NEXT, "mincore"))(address, length, pages);
}

ssize_t preadv2(int descriptor, const struct iovec *vector, int count, off_t offset, int flags) {
    if (is_slow(descriptor)) {
        if (!(flags & RWF_NOWAIT)) abort();
        errno = is_gvisor() ? EOPNOTSUPP : EAGAIN;
        return -1;
    }
    return ((__typeof__(&preadv2))dlsym(RTLD_NEXT, "preadv2"))(descriptor, vector, count, offset, flags);
}
