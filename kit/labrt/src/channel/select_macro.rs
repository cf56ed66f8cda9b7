//! `select!`. Mirrors `crossbeam_channel::select!`.

/// Waits until one of several channels has a message, or room for one, and runs its arm. If several
/// are ready, it picks one at random. It evaluates the message of a `send` only if it picks that
/// arm.
///
/// With `default => ..` it does not wait; with `default(limit) => ..` it waits for at most `limit`.
///
/// ```
/// use labrt::channel::{never, select, unbounded};
/// use labrt::time::Duration;
///
/// let (sender, numbers) = unbounded::<u32>();
/// let stop = never::<()>();
/// sender.send(7).unwrap();
/// let got = select! {
///     recv(numbers) -> number => number.ok(),
///     recv(stop) -> _ => None,
///     default(Duration::from_secs(1)) => None,
/// };
/// assert_eq!(got, Some(7));
/// select! {
///     send(sender, 8) -> sent => sent.unwrap(),
///     recv(stop) -> _ => {}
/// }
/// assert_eq!(numbers.recv(), Ok(8));
/// ```
#[macro_export]
macro_rules! select {
    // Parses the arms one by one: the head, and then the body.
    (@arms $wait:tt $done:tt recv($receiver:expr $(,)?) -> $message:pat => $($rest:tt)*) => {
        $crate::select!(@body $wait $done (recv Receiver ($receiver) () ($message)) $($rest)*)
    };
    (
        @arms $wait:tt $done:tt
        send($sender:expr, $message:expr $(,)?) -> $sent:pat => $($rest:tt)*
    ) => {
        $crate::select!(@body $wait $done (send Sender ($sender) ($message) ($sent)) $($rest)*)
    };
    (@arms [] $done:tt default() => $($rest:tt)*) => {
        $crate::select!(@body [] $done (try) $($rest)*)
    };
    (@arms [] $done:tt default($limit:expr $(,)?) => $($rest:tt)*) => {
        $crate::select!(@body [] $done (limit $limit) $($rest)*)
    };
    (@arms [] $done:tt default => $($rest:tt)*) => {
        $crate::select!(@body [] $done (try) $($rest)*)
    };
    (@body $wait:tt $done:tt $head:tt $body:block, $($rest:tt)*) => {
        $crate::select!(@arm $wait $done $head ($body) $($rest)*)
    };
    (@body $wait:tt $done:tt $head:tt $body:block $($rest:tt)*) => {
        $crate::select!(@arm $wait $done $head ($body) $($rest)*)
    };
    (@body $wait:tt $done:tt $head:tt $body:expr, $($rest:tt)*) => {
        $crate::select!(@arm $wait $done $head ($body) $($rest)*)
    };
    (@body $wait:tt $done:tt $head:tt $body:expr) => {
        $crate::select!(@arm $wait $done $head ($body))
    };
    // Each channel expression is evaluated once, and its own variable holds a clone. A borrow would
    // keep the other expressions from using `&mut self`. Macro hygiene keeps variables from
    // different expansions apart, although they have the same name.
    (
        @arm $wait:tt [$($done:tt)*]
        ($does:ident $side:ident ($channel:expr) $message:tt $result:tt) $body:tt $($rest:tt)*
    ) => {
        match $channel {
            ref channel => {
                let channel = <$crate::channel::$side<_> as ::core::clone::Clone>::clone(channel);
                $crate::select!(
                    @arms $wait [$($done)* ($does channel index $message $result $body)] $($rest)*
                )
            }
        }
    };
    (@arm [] $done:tt $how:tt $body:tt $($rest:tt)*) => {
        $crate::select!(@arms [$how $body] $done $($rest)*)
    };
    // All arms are parsed.
    (@arms [] $done:tt) => {
        $crate::select!(@arms [(forever) (::core::unreachable!("a select waits for an arm"))] $done)
    };
    (@arms [$how:tt ($default:expr)] [$(($does:ident $channel:ident $($arm:tt)*))*]) => {
        $crate::select!(@run $how ($default) ($($channel,)*) $(($does $channel $($arm)*))*)
    };
    // The clones are dropped before an arm runs, so that the arm can disconnect a channel.
    (
        @run $how:tt ($default:expr) $clones:tt
        $((
            $does:ident $channel:ident $index:ident ($($message:expr)?) ($result:pat) ($body:expr)
        ))*
    ) => {{
        let mut select = match _IS_BIASED {
            true => $crate::channel::Select::new_biased(),
            false => $crate::channel::Select::new(),
        };
        $(let $index = select.$does(&$channel);)*
        let ready = $crate::select!(@wait $how select);
        ::core::mem::drop(select);
        $(if ready.as_ref().is_some_and(|ready| ready.index() == $index) {
            let result = ready.expect("an arm is ready").$does(&$channel $(, $message)?);
            ::core::mem::drop($clones);
            let $result = result;
            $body
        } else)* {
            ::core::mem::drop(ready);
            ::core::mem::drop($clones);
            $default
        }
    }};
    (@wait (forever) $select:ident) => {
        ::core::option::Option::Some($select.select())
    };
    (@wait (try) $select:ident) => {
        $select.try_select().ok()
    };
    (@wait (limit $limit:expr) $select:ident) => {
        $select.select_timeout($limit).ok()
    };
    (@ $($rest:tt)*) => {
        compile_error!(
            "each arm of select! must be `recv(receiver) -> message => ..`, `send(sender, message) \
             -> sent => ..`, `default => ..` or `default(limit) => ..`"
        )
    };
    ($($arms:tt)*) => {{
        const _IS_BIASED: bool = false;
        $crate::select!(@arms [] [] $($arms)*)
    }};
}

/// Like [`select!`], but picks the first arm if several are ready.
#[macro_export]
macro_rules! select_biased {
    ($($arms:tt)*) => {{
        const _IS_BIASED: bool = true;
        $crate::select!(@arms [] [] $($arms)*)
    }};
}
