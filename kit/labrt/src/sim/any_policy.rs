//! The scheduling policies, in a type that may grow. Programs match on [`Policy`], so that type
//! never changes.

use std::fmt;

use super::options::Policy;

/// How the scheduler chooses the next thread. [`Policy`] describes the first four variants.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub enum AnyPolicy {
    Random { preemption: f64 },
    Pct { depth: u32 },
    Pos,
    Surw { one_in: u32 },
}

impl AnyPolicy {
    /// Returns the policy that a setting selects, if the name and the value are valid.
    pub fn from_setting(name: &str, value: &str) -> Option<AnyPolicy> {
        let number = || value.parse().ok().filter(|number| *number > 0);
        let probability = || value.parse().ok().filter(|it| (0.0..=1.0).contains(it));
        match (name, value) {
            ("PREEMPT", _) => Some(AnyPolicy::Random { preemption: probability()? }),
            ("PCT", _) => Some(AnyPolicy::Pct { depth: number()? }),
            ("POS", "1") => Some(AnyPolicy::Pos),
            ("SURW", _) => Some(AnyPolicy::Surw { one_in: number()? }),
            _ => None,
        }
    }

    /// Returns `None` for a policy that [`Policy`] lacks.
    pub(super) fn to_public(self) -> Option<Policy> {
        match self {
            AnyPolicy::Random { preemption } => Some(Policy::Random { preemption }),
            AnyPolicy::Pct { depth } => Some(Policy::Pct { depth }),
            AnyPolicy::Pos => Some(Policy::Pos),
            AnyPolicy::Surw { one_in } => Some(Policy::Surw { one_in }),
        }
    }

    pub(super) fn of(policy: Policy) -> AnyPolicy {
        match policy {
            Policy::Random { preemption } => AnyPolicy::Random { preemption },
            Policy::Pct { depth } => AnyPolicy::Pct { depth },
            Policy::Pos => AnyPolicy::Pos,
            Policy::Surw { one_in } => AnyPolicy::Surw { one_in },
        }
    }
}

/// Prints the policy as a setting: `PREEMPT=0.3`.
impl fmt::Display for AnyPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AnyPolicy::Random { preemption } => write!(f, "PREEMPT={preemption}"),
            AnyPolicy::Pct { depth } => write!(f, "PCT={depth}"),
            AnyPolicy::Pos => f.write_str("POS=1"),
            AnyPolicy::Surw { one_in } => write!(f, "SURW={one_in}"),
        }
    }
}
