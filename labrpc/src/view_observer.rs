//! Where a test harness receives the [views](crate::view) of a solution.

use crate::view::View;
use std::panic::Location;
use std::sync::{Arc, OnceLock};

/// Returns a server's view, or `None` if the server no longer exists.
pub type Look = Arc<dyn Fn() -> Option<View> + Send + Sync>;

type Site = &'static Location<'static>;

/// The functions behind [`watch`](crate::view::watch) and [`show`](crate::view::show).
#[derive(Debug, Clone, Copy)]
pub struct ViewObserver {
    /// Gets a view to call later, and the line that provided it.
    pub watch: fn(Look, Site),
    /// Gets a view to call now, and the line that provided it.
    pub show: fn(&dyn Fn() -> View, Site),
}

static OBSERVER: OnceLock<ViewObserver> = OnceLock::new();

/// Sets the observer of this process, unless it has one.
pub fn install(observer: ViewObserver) {
    let _ = OBSERVER.set(observer);
}

#[inline]
pub(crate) fn get() -> Option<&'static ViewObserver> {
    OBSERVER.get()
}
