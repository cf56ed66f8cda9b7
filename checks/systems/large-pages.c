/* Tells the test programs that a page has 16 KiB, as on Apple Silicon. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

long sysconf(int name) {
    long (*real)(int) = dlsym(RTLD_NEXT, "sysconf");
    int is_test = strstr(program_invocation_short_name, "part_") != 0;
    return name == _SC_PAGESIZE && is_test ? 16384 : real(name);
}
