//! Client ends that run other code around each call of a client end.

use labrpc::{Answer, ClientEnd, Fact, Transport};
use labrt::time::Duration;

/// Receives the request's fact and a function that makes the call. Returns the answer for the
/// caller, and need not make the call.
type CallHook = dyn Fn(Option<&Fact>, &dyn Fn() -> Option<Answer>) -> Option<Answer> + Send + Sync;

struct Interceptor {
    end: ClientEnd,
    hook: Box<CallHook>,
}

/// Wraps `end`: each call goes to `hook`, which decides whether to make it.
pub(crate) fn intercept<H>(end: ClientEnd, hook: H) -> ClientEnd
where
    H: Fn(Option<&Fact>, &dyn Fn() -> Option<Answer>) -> Option<Answer> + Send + Sync + 'static,
{
    ClientEnd::over(Interceptor { end, hook: Box::new(hook) })
}

impl Transport for Interceptor {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        (self.hook)(fact, &|| Transport::call(&self.end, rpc, request, fact))
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        fact: Option<&Fact>,
    ) -> Option<Answer> {
        (self.hook)(fact, &|| Transport::call_within(&self.end, limit, rpc, request, fact))
    }

    fn may_differ(&self) -> bool {
        true
    }
}
