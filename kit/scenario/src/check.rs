//! Checks that a part can play the steps of a scenario, and that they stay within its limits.

use crate::{Action, Feature, GroupName, Party, Role, Scenario, Servers, Step};

/// With more commands, the slowest correct leader could not catch up within a test's time.
const MAX_COMMANDS: u32 = 200;

/// A correct leader may copy all entries that a peer lacks for each new command. These limits on
/// large commands, and on the commands from them to the next settle, keep it within its memory.
const MAX_LARGE_BYTES: u32 = 1_000_000;
const MAX_COMMANDS_WITH_LARGE: u32 = 20;

/// The most servers that have a letter.
const MAX_SERVERS: usize = 7;

/// The most groups in a part whose groups are only names.
const MAX_GROUPS: u32 = 12;

/// What the steps that were checked so far add up to. With these totals, the check of a step looks
/// at no earlier step.
#[derive(Debug, Default)]
pub(crate) struct Totals {
    steps: usize,
    commands: u32,
    large_bytes: u32,
    /// The commands from the first large one since the last settle, if there is one.
    commands_with_large: Option<u32>,
}

impl Totals {
    /// Checks the next step of a scenario, and adds it.
    pub(crate) fn add_next(&mut self, scenario: &Scenario) -> Result<(), String> {
        let step = &scenario.steps[self.steps];
        if step.starts_servers() != (self.steps == 0) {
            return Err(String::from("the first action must start the servers, and no other may"));
        }
        self.steps += 1;
        scenario.check_step(step)?;
        // Changes count as several commands only if groups have to follow them.
        self.commands += match step.feature() {
            Some(Feature::Configurations) if !scenario.part.has(Feature::Groups) => 1,
            _ => step.entry_count(),
        };
        match step {
            Step::Settle {} => self.commands_with_large = None,
            Step::GiveLarge { commands, size, .. } => {
                self.large_bytes += commands.0 * size.0;
                self.commands_with_large.get_or_insert(0);
            }
            _ => {}
        }
        if let Some(count) = &mut self.commands_with_large {
            *count += step.entry_count();
        }
        self.check_limits()
    }

    fn check_limits(&self) -> Result<(), String> {
        let Totals { commands, large_bytes, .. } = *self;
        if commands > MAX_COMMANDS {
            return Err(format!("{commands} commands are too many; the limit is {MAX_COMMANDS}"));
        }
        if large_bytes > MAX_LARGE_BYTES {
            return Err(format!(
                "{large_bytes} bytes are too many; the limit is {MAX_LARGE_BYTES}"
            ));
        }
        match self.commands_with_large.unwrap_or(0) {
            ..=MAX_COMMANDS_WITH_LARGE => Ok(()),
            count => Err(format!(
                "{count} commands are too many from a large one to the next `settle`; the limit is \
                 {MAX_COMMANDS_WITH_LARGE}"
            )),
        }
    }
}

impl Scenario {
    /// Whether the part can play all steps.
    pub fn is_playable(&self) -> bool {
        let mut totals = Totals::default();
        !self.steps.is_empty() && self.steps.iter().all(|_| totals.add_next(self).is_ok())
    }

    fn check_step(&self, step: &Step) -> Result<(), String> {
        let part = self.part;
        let servers = self.servers();
        if !self.has_features_for(step) {
            return Err(format!("part {} cannot play the action `{step}`", part.name));
        }
        if let Some(needed) = part.servers.filter(|needed| *needed != servers) {
            let needed = Servers(needed as u32);
            return Err(format!("part {} needs {needed}, not {servers}", part.name));
        }
        if part.has(Feature::Versions) {
            check_versioned(step)?;
        }
        let [GroupName(first), .., GroupName(last_real)] = part.groups();
        let last = if part.has(Feature::Groups) { last_real } else { first + MAX_GROUPS - 1 };
        if let Some(group) = step.groups().iter().find(|name| !(first..=last).contains(&name.0)) {
            return Err(format!(
                "part {} has the groups {first} to {last}, not {group}",
                part.name
            ));
        }
        if servers > MAX_SERVERS {
            return Err(format!("{servers} servers are too many; the limit is {MAX_SERVERS}"));
        }
        if let Step::Intercept { action: Action::Duplicate, message, .. } = step
            && message.is_reply
        {
            return Err(String::from("a call returns one reply; duplicate a request instead"));
        }
        let is_unknown =
            |role: &Role| matches!(role, Role::Letter(letter) if usize::from(*letter) >= servers);
        match step.clone().roles_mut().into_iter().find(|role| is_unknown(role)) {
            Some(role) => {
                let last = Role::Letter(servers as u8 - 1);
                Err(format!("no server plays {role}; the last role in this scenario is {last}"))
            }
            None => Ok(()),
        }
    }

    fn has_features_for(&self, step: &Step) -> bool {
        let exists = |party: Party| match party {
            Party::Client(_) => self.part.has_clients(),
            Party::Group(_) => self.part.has(Feature::Groups),
            Party::Anyone | Party::Server(_) => true,
        };
        let fits_part = match step {
            Step::Confine { .. } | Step::WaitForClients {} | Step::CoarseClock {} => {
                self.part.has_clients()
            }
            Step::Repeat { .. } => self.part.servers != Some(1),
            Step::Letters {} => !self.part.has(Feature::Versions),
            _ => true,
        };
        fits_part
            && step.feature().is_none_or(|feature| self.part.has(feature))
            && step.parties().into_iter().all(exists)
    }
}

/// Refuses the steps that do not fit a service with versioned writes.
fn check_versioned(step: &Step) -> Result<(), String> {
    let why = match step {
        // If the copy of a put is done first, even a correct clerk reports the put as refused.
        Step::Intercept {
            action: Action::Duplicate,
            from: Party::Client(_) | Party::Anyone,
            ..
        } => "only a server's requests can be duplicated, because a clerk cannot notice a copy",
        Step::TurnToControllers {} => "a controller is a client here, and its store never fails",
        Step::QueryNumber { .. } => "only the current configuration can be queried",
        _ => return Ok(()),
    };
    Err(why.to_owned())
}
