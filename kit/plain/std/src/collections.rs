//! Collections, as in `std::collections`. The iteration order of a `HashMap` or a `HashSet` comes
//! from the run's seed.
#![expect(clippy::disallowed_types, reason = "this module wraps them")]

/// Methods that call the real collection's. `Deref` is not enough: with it, neither
/// `map.insert(key, map.len())` nor `HashMap::clear` compiles.
macro_rules! forward {
    ($(
        #[$doc:meta]
        fn $name:ident $(<$generic:tt>)? ($this:ident: $self:ty $(, $argument:ident: $type:ty)*)
        $(-> $result:ty)? $(where [$($bounds:tt)*])?;
    )*) => {$(
        #[$doc]
        #[inline]
        pub fn $name $(<$generic>)? ($this: $self $(, $argument: $type)*) $(-> $result)?
        $(where $($bounds)*)?
        {
            $this.0.$name($($argument),*)
        }
    )*};
}

pub mod hash_map;
pub mod hash_set;

pub use hash_map::HashMap;
pub use hash_set::HashSet;
pub use std::collections::*;
