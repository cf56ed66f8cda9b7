//! The arguments of steps: how each is written, and which values are simpler than it.

mod group_name;

pub use group_name::GroupName;

use std::fmt;

/// The words of a line that have not been read yet.
pub(crate) type Words<'w> = &'w [&'w str];

pub(crate) trait Argument: Sized + fmt::Display {
    /// What an error says was expected.
    const EXPECTED: &'static str;

    /// Reads the argument from the first words. Returns it, and the number of words that it has.
    fn read(words: Words<'_>) -> Option<(Self, usize)>;

    /// The values that a shrunk scenario should try instead, the simplest first.
    fn simpler(&self) -> Vec<Self>;

    fn roles_mut(&mut self) -> Vec<&mut Role> {
        Vec::new()
    }
}

/// Returns the number of words in `phrase`, if the words begin with it. Case does not matter.
pub(crate) fn match_phrase(words: Words<'_>, phrase: &str) -> Option<usize> {
    let mut count = 0;
    for expected in phrase.split_whitespace() {
        words.get(count).filter(|word| word.eq_ignore_ascii_case(expected))?;
        count += 1;
    }
    Some(count)
}

/// Defines an argument that is one of a few phrases. Earlier phrases count as simpler.
macro_rules! choice {
    ($(#[$doc:meta])* $name:ident $expected:literal { $($variant:ident $phrase:literal),* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $name {
            $($variant),*
        }

        impl $name {
            pub const ALL: &[$name] = &[$($name::$variant),*];
        }

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str([$($phrase),*][*self as usize])
            }
        }

        impl Argument for $name {
            const EXPECTED: &'static str = $expected;

            fn read(words: Words<'_>) -> Option<($name, usize)> {
                let read = |it: &$name| Some((*it, match_phrase(words, &it.to_string())?));
                $name::ALL.iter().find_map(read)
            }

            fn simpler(&self) -> Vec<$name> {
                $name::ALL[..*self as usize].to_vec()
            }
        }
    };
}

/// Defines an argument that is a number in a range, followed by a unit in the singular or plural.
macro_rules! quantity {
    ($(#[$doc:meta])* $name:ident $least:literal ..= $most:literal,
        $one:literal, $many:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub struct $name(pub u32);

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(formatter, "{}{}", self.0, if self.0 == 1 { $one } else { $many })
            }
        }

        impl Argument for $name {
            const EXPECTED: &'static str = concat!($least, " to ", $most, $many);

            fn read(words: Words<'_>) -> Option<($name, usize)> {
                let is_allowed = |number: &u32| ($least..=$most).contains(number);
                let number = words.first()?.parse().ok().filter(is_allowed)?;
                let unit = [$many, $one].iter().find_map(|unit| match_phrase(&words[1..], unit))?;
                Some(($name(number), 1 + unit))
            }

            fn simpler(&self) -> Vec<$name> {
                smaller_numbers(self.0, $least).into_iter().map($name).collect()
            }
        }
    };
}

/// The least number, half of this one, and one less than this one.
fn smaller_numbers(number: u32, least: u32) -> Vec<u32> {
    let mut smaller = vec![least, number / 2, number.saturating_sub(1)];
    smaller.retain(|it| (least..number).contains(it));
    smaller.dedup();
    smaller
}

quantity!(Servers 1..=7, " server", " servers");
quantity!(Commands 1..=100, " command", " commands");
quantity!(Times 1..=100, " time", " times");
quantity!(Percent 1..=100, " percent", " percent");
quantity!(Bytes 1..=1_000_000, " byte", " bytes");
quantity!(
    /// A key, a shard, a configuration, or the number of spare servers.
    Number 0..=9, "", ""
);
quantity!(
    /// The number of a client.
    Client 1..=3, "", ""
);

choice!(
    /// What the network does to a message. A message that is held waits until it is released. So
    /// does the second copy of a request that is duplicated.
    Action "lose, hold or duplicate" { Lose "lose", Hold "hold", Duplicate "duplicate" }
);
choice!(Selection "the next, or every" { Next "the next", Every "every" });
choice!(Outage "restart or crash" { Restart "restart", Crash "crash" });
choice!(CrashPoint "save, vote, acknowledgement or compaction" {
    Save "save", Vote "vote", Acknowledgement "acknowledgement", Compaction "compaction"
});
choice!(KeyOperation "gets, puts or appends to" { Get "gets", Put "puts", Append "appends to" });
choice!(
    /// What a call is about. `Entries` is an AppendEntries that is not empty.
    Subject "" { Vote "vote", Entries "entries", Snapshot "snapshot" }
);

/// A kind of message: `request`, `vote reply`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// `None` for any subject.
    pub subject: Option<Subject>,
    pub is_reply: bool,
}

impl fmt::Display for Message {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.subject.iter().try_for_each(|subject| write!(formatter, "{subject} "))?;
        formatter.write_str(if self.is_reply { "reply" } else { "request" })
    }
}

impl Argument for Message {
    const EXPECTED: &'static str = "request or reply, perhaps after vote, entries or snapshot";

    fn read(words: Words<'_>) -> Option<(Message, usize)> {
        let subject = Subject::read(words).map(|(subject, _)| subject);
        let length = usize::from(subject.is_some());
        let is_reply = match_phrase(&words[length..], "reply").is_some();
        (is_reply || match_phrase(&words[length..], "request").is_some())
            .then_some((Message { subject, is_reply }, length + 1))
    }

    fn simpler(&self) -> Vec<Message> {
        Vec::new()
    }
}

/// One or several servers of a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// A is 0, B is 1, and so on. The seed decides which server plays which letter.
    Letter(u8),
    /// The server that leads the latest term when the step begins.
    Leader,
    All,
}

impl fmt::Display for Role {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Role::Letter(letter) => write!(formatter, "{}", char::from(b'A' + letter)),
            Role::Leader => formatter.write_str("the leader"),
            Role::All => formatter.write_str("all servers"),
        }
    }
}

impl Argument for Role {
    const EXPECTED: &'static str = "a role (A to G, the leader, all servers)";

    fn read(words: Words<'_>) -> Option<(Role, usize)> {
        let mut roles = (0..7).map(Role::Letter).chain([Role::Leader, Role::All]);
        roles.find_map(|role| Some((role, match_phrase(words, &role.to_string())?)))
    }

    fn simpler(&self) -> Vec<Role> {
        match self {
            Role::Letter(_) => Vec::new(),
            Role::Leader | Role::All => (0..3).map(Role::Letter).collect(),
        }
    }

    fn roles_mut(&mut self) -> Vec<&mut Role> {
        vec![self]
    }
}

/// One or more roles or groups: `A B C`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct List<T>(pub Vec<T>);

impl<T: fmt::Display> fmt::Display for List<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.iter().map(T::to_string).collect::<Vec<_>>().join(" "))
    }
}

impl<T: Argument + Clone> Argument for List<T> {
    const EXPECTED: &'static str = T::EXPECTED;

    fn read(words: Words<'_>) -> Option<(List<T>, usize)> {
        let (mut items, mut length) = (Vec::new(), 0);
        while let Some((item, more)) = T::read(&words[length..]) {
            items.push(item);
            length += more;
        }
        (length > 0).then_some((List(items), length))
    }

    fn simpler(&self) -> Vec<List<T>> {
        let without = |index| List([&self.0[..index], &self.0[index + 1..]].concat());
        (0..self.0.len()).map(without).filter(|list| !list.0.is_empty()).collect()
    }

    fn roles_mut(&mut self) -> Vec<&mut Role> {
        self.0.iter_mut().flat_map(T::roles_mut).collect()
    }
}

/// The sender or the receiver of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Party {
    Anyone,
    Server(Role),
    Client(Client),
    /// Any server of this group.
    Group(GroupName),
}

impl fmt::Display for Party {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Party::Anyone => formatter.write_str("anyone"),
            Party::Server(role) => role.fmt(formatter),
            Party::Client(client) => write!(formatter, "client {client}"),
            Party::Group(group) => write!(formatter, "group {group}"),
        }
    }
}

impl Argument for Party {
    const EXPECTED: &'static str = "a role (A to G, the leader), anyone, client N or group N";

    fn read(words: Words<'_>) -> Option<(Party, usize)> {
        let after = |word| Some(&words[match_phrase(words, word)?..]);
        let anyone = after("anyone").map(|_| (Party::Anyone, 1));
        let client = after("client").and_then(Client::read).map(|(it, _)| (Party::Client(it), 2));
        let group = after("group").and_then(GroupName::read).map(|(it, _)| (Party::Group(it), 2));
        let server = Role::read(words).map(|(role, length)| (Party::Server(role), length));
        anyone.or(client).or(group).or(server)
    }

    fn simpler(&self) -> Vec<Party> {
        match self {
            Party::Server(role) => role.simpler().into_iter().map(Party::Server).collect(),
            _ => Vec::new(),
        }
    }

    fn roles_mut(&mut self) -> Vec<&mut Role> {
        if let Party::Server(role) = self { vec![role] } else { Vec::new() }
    }
}

/// A length of time in hundredths of the solution's own heartbeat interval or election timeout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Span {
    Heartbeats(u32),
    Timeouts(u32),
}

impl Span {
    /// The amount in hundredths, and the unit in the singular.
    fn parts(self) -> (u32, &'static str) {
        match self {
            Span::Heartbeats(hundredths) => (hundredths, "heartbeat"),
            Span::Timeouts(hundredths) => (hundredths, "timeout"),
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (hundredths, unit) = self.parts();
        let plural = if hundredths == 100 { "" } else { "s" };
        write!(formatter, "{} {unit}{plural}", f64::from(hundredths) / 100.0)
    }
}

impl Argument for Span {
    const EXPECTED: &'static str = "0.01 to 100 heartbeats or timeouts";

    fn read(words: Words<'_>) -> Option<(Span, usize)> {
        let amount = words.first()?.parse().ok().filter(|it: &f64| (0.01..=100.0).contains(it))?;
        let hundredths = (amount * 100.0).round() as u32;
        let unit = words.get(1)?.to_ascii_lowercase();
        let spans = [Span::Heartbeats(hundredths), Span::Timeouts(hundredths)];
        let unit = unit.strip_suffix('s').unwrap_or(&unit);
        Some((spans.into_iter().find(|span| span.parts().1 == unit)?, 2))
    }

    /// Round numbers are simpler. Shorter times are not, because they only make a failure rarer.
    fn simpler(&self) -> Vec<Span> {
        let (hundredths, _) = self.parts();
        let mut rounded = vec![hundredths.div_ceil(100) * 100, hundredths.div_ceil(10) * 10];
        rounded.retain(|it| *it != hundredths);
        rounded.dedup();
        let span = match self {
            Span::Heartbeats(_) => Span::Heartbeats,
            Span::Timeouts(_) => Span::Timeouts,
        };
        rounded.into_iter().map(span).collect()
    }
}
