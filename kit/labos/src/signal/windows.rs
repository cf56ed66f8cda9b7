//! The console's events, and the exit codes of exceptions.

use super::{SIGABRT, SIGINT, SIGKILL};
use crate::succeeded;
use std::io;
use std::process::ExitStatus;
use std::sync::{Mutex, PoisonError};
use windows_sys::Win32::Foundation::{
    STATUS_ACCESS_VIOLATION, STATUS_CONTROL_C_EXIT, STATUS_HEAP_CORRUPTION,
    STATUS_ILLEGAL_INSTRUCTION, STATUS_STACK_BUFFER_OVERRUN, STATUS_STACK_OVERFLOW,
};
use windows_sys::Win32::System::Console::{CTRL_BREAK_EVENT, CTRL_C_EVENT, SetConsoleCtrlHandler};

const SIGSEGV: i32 = 11;

type Handler = Box<dyn FnMut(i32) + Send>;

static HANDLERS: Mutex<Vec<Handler>> = Mutex::new(Vec::new());

/// Only SIGINT occurs. Closing the console ends the process, and thereby its jobs.
pub fn watch(signals: &[i32], handle: impl FnMut(i32) + Send + 'static) -> io::Result<()> {
    if !signals.contains(&SIGINT) {
        return Ok(());
    }
    HANDLERS.lock().unwrap_or_else(PoisonError::into_inner).push(Box::new(handle));
    // SAFETY: the function lives as long as the process. The system calls it on a new thread.
    succeeded(unsafe { SetConsoleCtrlHandler(Some(handle_event), 1) })
}

extern "system" fn handle_event(event: u32) -> i32 {
    let is_interrupt = [CTRL_C_EVENT, CTRL_BREAK_EVENT].contains(&event);
    if is_interrupt {
        let mut handlers = HANDLERS.lock().unwrap_or_else(PoisonError::into_inner);
        handlers.iter_mut().for_each(|handle| handle(SIGINT));
    }
    is_interrupt.into()
}

pub fn that_ended(status: ExitStatus) -> Option<i32> {
    match status.code()? {
        STATUS_CONTROL_C_EXIT => Some(SIGINT),
        // Despite its name, this is the code of every abort.
        STATUS_STACK_BUFFER_OVERRUN => Some(SIGABRT),
        STATUS_STACK_OVERFLOW
        | STATUS_ACCESS_VIOLATION
        | STATUS_ILLEGAL_INSTRUCTION
        | STATUS_HEAP_CORRUPTION => Some(SIGSEGV),
        // The other errors of the system, such as a missing DLL, are not the program's fault.
        code if code as u32 >> 28 == 0xC => Some(SIGKILL),
        _ => None,
    }
}

pub fn name(signal: i32) -> Option<&'static str> {
    match signal {
        SIGINT => Some("Ctrl-C"),
        SIGABRT => Some("an abort"),
        SIGKILL => Some("an error of Windows"),
        SIGSEGV => Some("a crash"),
        _ => None,
    }
}

/// Ctrl-Z stops no process here.
pub fn shield_children_from_ctrl_z() {}
