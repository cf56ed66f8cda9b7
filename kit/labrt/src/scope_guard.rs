//! What has to happen at the end of a scope, even if the scope unwinds.

/// Calls the function when it is dropped.
pub(crate) struct ScopeGuard<F: FnMut()>(pub(crate) F);

impl<F: FnMut()> Drop for ScopeGuard<F> {
    #[inline]
    fn drop(&mut self) {
        (self.0)();
    }
}
