/*
 * Preloaded, it makes a node find a data directory like one that another machine shares (CIFS, a virtual machine's folders): no
 * directory can be flushed, and with NO_LOCKS in the environment no file can be locked.
 *
 *   cc -shared -fPIC -o shared-folder.so shared-folder.c
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>

int fsync(int file) {
    static int (*real)(int);
    struct stat status;
    if (fstat(file, &status) == 0 && S_ISDIR(status.st_mode)) {
        errno = EINVAL;
        return -1;
    }
    if (real == NULL) real = (int (*)(int))dlsym(RTLD_NEXT, "fsync");
    return real(file);
}

static int control(const char *name, int file, int command, void *argument) {
    if ((command == F_SETLK || command == F_SETLKW) && getenv("NO_LOCKS") != NULL) {
        errno = ENOLCK;
        return -1;
    }
    return ((int (*)(int, int, ...))dlsym(RTLD_NEXT, name))(file, command, argument);
}

#define CONTROL(name)                                     \
    int name(int file, int command, ...) {                \
        va_list arguments;                                \
        va_start(arguments, command);                     \
        void *argument = va_arg(arguments, void *);       \
        va_end(arguments);                                \
        return control(#name, file, command, argument);   \
    }

CONTROL(fcntl)
CONTROL(fcntl64)
