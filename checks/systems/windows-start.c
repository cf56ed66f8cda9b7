/* What Rust takes from the static part of Microsoft's C library, which exists only on Windows. */
typedef void (*function)(void);

/* The linker sorts sections by name, so these enclose the entries of the program. */
#define IN(name) __attribute__((section(name), used))
IN(".CRT$XCA") const function first_constructor = 0;
IN(".CRT$XCZ") const function last_constructor = 0;
IN(".CRT$XLA") const function first_tls_callback = 0;
IN(".CRT$XLZ") const function last_tls_callback = 0;
IN(".tls") char _tls_start = 0;
IN(".tls$ZZZ") char _tls_end = 0;

unsigned _tls_index;
int _fltused;
const void *type_info_table[1];
const struct {
    const void *start, *end, *index, *callbacks;
    unsigned zeros, flags;
} _tls_used = {&_tls_start, &_tls_end, &_tls_index, &first_tls_callback + 1, 0, 0};

int main(int, char **);
void exit(int);
void _initterm(const function *, const function *);

void mainCRTStartup(void) {
    _initterm(&first_constructor, &last_constructor);
    exit(main(0, 0));
}

/* A crate of macros is a DLL. */
int _DllMainCRTStartup(void *module, unsigned reason, void *reserved) {
    if (reason == 1) _initterm(&first_constructor, &last_constructor);
    return 1;
}

/* std asks Windows to report a stack overflow while 20 KiB are left. Wine 8 leaves 4 KiB, and then
 * silently ends the thread whose handler needs more. So each thread gets a higher guard page. */
void GetCurrentThreadStackLimits(char **, char **);
int VirtualProtect(void *, unsigned long long, unsigned, unsigned *);

static void raise_guard_page(void *module, unsigned reason, void *reserved) {
    enum { THREAD_BEGINS = 2, WRITABLE_GUARD = 0x104 };
    char *low, *high;
    unsigned before;
    if (reason != THREAD_BEGINS) return;
    GetCurrentThreadStackLimits(&low, &high);
    VirtualProtect(low + 20 * 1024, 1, WRITABLE_GUARD, &before);
}
IN(".CRT$XLM") const function at_each_thread = (function)raise_guard_page;
