//! `RUNS`, `SEEDS` and `N` all say how many, so on make's command line they stand for each other.

use super::Call;
use crate::settings::{CHECK, MODE, N, RUNS, Row, SEED, SEEDS};
use crate::{Mode, Result};
use std::num::NonZeroU32;

/// Only `make test` gives two of the names different meanings: its `SEEDS` also chooses simulation.
pub(super) fn accept_other_names(call: &mut Call) -> Result<()> {
    let simulates = match call.command.name {
        "test" => call.get(MODE) == Some(Mode::Sim) || call.get(CHECK).is_some(),
        name => ["sim", "beyond"].contains(&name),
    };
    let (meant, others): (&'static Row, &[&str]) = match call.command.name {
        _ if simulates && call.get(SEED).is_some() => return Ok(()),
        // RUNS=1 is accepted in simulation, where it means once for each seed.
        _ if simulates && call.get(RUNS) == Some(NonZeroU32::MIN) => (&SEEDS.row, &["N"]),
        _ if simulates => (&SEEDS.row, &["N", "RUNS"]),
        "test" if call.get(SEEDS).is_none() => (&RUNS.row, &["N"]),
        "hunt" | "stress" => (&N.row, &["SEEDS"]),
        _ => return Ok(()),
    };
    for name in others {
        if call.is_given(name) && call.last(meant).is_none() {
            call.take(meant, name)?;
            call.variables.remove(name);
            call.values.retain(|value| value.row.name() != *name);
        }
    }
    Ok(())
}
