//! The macros that turn the tables of ids into enums.

/// Defines an enum from rows of a variant, its id and perhaps a claim.
macro_rules! ids {
    ($(#[$doc:meta])* $name:ident {
        $($(#[$row:meta])* $variant:ident $id:literal $($claim:literal)?;)*
    }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum $name {
            $($(#[$row])* $variant,)*
        }

        impl $name {
            pub const ALL: &[$name] = &[$($name::$variant,)*];

            pub fn as_str(self) -> &'static str {
                [$($id,)*][self as usize]
            }

            pub fn from_id(id: &str) -> Option<$name> {
                $name::ALL.iter().copied().find(|it| it.as_str() == id)
            }

            /// The words with which a message begins, or `""` if the message stands alone.
            pub fn claim(self) -> &'static str {
                static CLAIMS: LazyLock<Vec<String>> =
                    LazyLock::new(|| vec![$(translated(concat!($($claim)?)),)*]);
                &CLAIMS[self as usize]
            }
        }
    };
}

/// Defines `CauseId` from groups of such rows, and `CauseGroup` from the groups' names. The row of
/// an invariant ends with its source.
macro_rules! causes {
    ($($(#[$doc:meta])* $group:ident {
        $($variant:ident $id:literal $($claim:literal $(from $source:literal)?)?;)*
    })*) => {
        ids! {
            /// Why a test failed. Most ids name the property that does not hold.
            CauseId { $($($variant $id $($claim)?;)*)* }
        }

        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum CauseGroup {
            $($(#[$doc])* $group,)*
        }

        impl CauseId {
            pub fn group(self) -> CauseGroup {
                match self {
                    $($(CauseId::$variant)|* => CauseGroup::$group,)*
                }
            }

            /// The place in the Raft paper (extended version), or the lab, that states this
            /// invariant. It is `""` for all other causes.
            pub fn source(self) -> &'static str {
                [$($(concat!($($($source)?)?),)*)*][self as usize]
            }
        }
    };
}

pub(super) use {causes, ids};
