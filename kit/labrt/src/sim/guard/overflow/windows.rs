//! The exception handler for a stack overflow. It runs before std's, on the rest of that stack.

use std::process;
use std::sync::Once;

use windows_sys::Win32::Foundation::EXCEPTION_STACK_OVERFLOW;
use windows_sys::Win32::System::Diagnostics::Debug::{
    AddVectoredExceptionHandler, EXCEPTION_CONTINUE_SEARCH, EXCEPTION_POINTERS,
};

pub(crate) fn install() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        // SAFETY: the function lives as long as the process.
        unsafe { AddVectoredExceptionHandler(1, Some(handle_exception)) };
    });
}

/// The system itself recognizes an overflow.
pub(crate) fn own_guard_page() -> (usize, usize) {
    (0, 0)
}

unsafe extern "system" fn handle_exception(exception: *mut EXCEPTION_POINTERS) -> i32 {
    // SAFETY: the system passes a valid description of the exception.
    let code = unsafe { (*(*exception).ExceptionRecord).ExceptionCode };
    if code == EXCEPTION_STACK_OVERFLOW && super::report() {
        crate::record::on_fatal_signal();
        process::abort();
    }
    EXCEPTION_CONTINUE_SEARCH
}
