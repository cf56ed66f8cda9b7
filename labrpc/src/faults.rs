//! The faults of the network: how often it loses, delays or duplicates messages, and the random
//! draws that decide this for each call.

use labrt::rand::mix;
use labrt::sim::Reorder;
use std::fmt;
use std::time::Duration;

/// The rates and delays of the network's faults. The defaults are the course's numbers.
///
/// Delays are drawn in whole milliseconds, uniformly from zero up to, but not including, a limit.
#[derive(Debug, Clone, PartialEq)]
pub struct Faults {
    /// Unreliable network: the limit of each request's delay.
    pub request_delay_limit: Duration,
    /// Unreliable network: the fraction of requests that are lost. Their handlers do not run.
    pub request_loss: f64,
    /// Unreliable network: the fraction of replies that are lost. Their handlers have run.
    pub reply_loss: f64,
    /// Unreliable network: the fraction of delivered requests that arrive a second time. The
    /// duplicate has its own delay, and the first reply counts. The default is 0.
    pub duplication: f64,
    /// Long reordering: the fraction of replies that are delayed.
    pub reordering: f64,
    /// Long reordering: the shortest delay of a delayed reply.
    pub reorder_delay_base: Duration,
    /// Long reordering: the limit of the additional delay. The delay is drawn uniformly up to a
    /// limit that is itself drawn uniformly up to this one, so short delays are frequent.
    pub reorder_delay_spread: Duration,
    /// The limit of the time until a call to an unreachable server fails.
    pub dead_delay_limit: Duration,
    /// Long delays: the limit of the time until a call to an unreachable server fails.
    pub long_dead_delay_limit: Duration,
}

impl Default for Faults {
    fn default() -> Faults {
        Faults {
            request_delay_limit: Duration::from_millis(27),
            request_loss: 0.1,
            reply_loss: 0.1,
            duplication: 0.0,
            reordering: 600.0 / 900.0,
            reorder_delay_base: Duration::from_millis(200),
            reorder_delay_spread: Duration::from_millis(2000),
            dead_delay_limit: Duration::from_millis(100),
            long_dead_delay_limit: Duration::from_millis(7000),
        }
    }
}

impl Faults {
    /// # Panics
    /// If a fraction is not between 0 and 1.
    pub(crate) fn check(&self) {
        check_fraction("request_loss", self.request_loss);
        check_fraction("reply_loss", self.reply_loss);
        check_fraction("duplication", self.duplication);
        check_fraction("reordering", self.reordering);
    }
}

/// The faults of one link, from a client end to its server and back. They are added to the
/// network's faults and also apply on a reliable network, but only to calls made after they are
/// set.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct LinkFaults {
    /// The fraction of requests that are lost.
    pub request_loss: f64,
    /// The fraction of replies that are lost.
    pub reply_loss: f64,
    /// The delay of each request.
    pub request_delay: Duration,
    /// The delay of each reply.
    pub reply_delay: Duration,
    /// The direction in which no message passes.
    pub cut: Option<Cut>,
}

/// Prints text such as `loses 30 % of the requests, replies 200 ms late`.
impl fmt::Display for LinkFaults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let LinkFaults { request_loss, reply_loss, request_delay, reply_delay, cut } = self;
        let lost = |share: &f64, what| {
            (*share > 0.0).then(|| format!("loses {:.0} % of the {what}", share * 100.0))
        };
        let late = |delay: &Duration, what| {
            (!delay.is_zero()).then(|| format!("{what} {} ms late", delay.as_millis()))
        };
        let cut = cut.map(|cut| match cut {
            Cut::Requests => String::from("no request passes"),
            Cut::Replies => String::from("no reply passes"),
        });
        let faults = [
            cut,
            lost(request_loss, "requests"),
            lost(reply_loss, "replies"),
            late(request_delay, "requests"),
            late(reply_delay, "replies"),
        ];
        let faults: Vec<String> = faults.into_iter().flatten().collect();
        f.write_str(&if faults.is_empty() { String::from("no faults") } else { faults.join(", ") })
    }
}

impl LinkFaults {
    /// Delays each request.
    #[must_use]
    pub fn late_requests(request_delay: Duration) -> LinkFaults {
        LinkFaults { request_delay, ..LinkFaults::default() }
    }

    /// Delays each reply.
    #[must_use]
    pub fn late_replies(reply_delay: Duration) -> LinkFaults {
        LinkFaults { reply_delay, ..LinkFaults::default() }
    }

    /// Cuts the link in one direction.
    #[must_use]
    pub fn cut(direction: Cut) -> LinkFaults {
        LinkFaults { cut: Some(direction), ..LinkFaults::default() }
    }

    /// # Panics
    /// If a fraction is not between 0 and 1.
    pub(crate) fn check(&self) {
        check_fraction("request_loss", self.request_loss);
        check_fraction("reply_loss", self.reply_loss);
    }
}

/// The direction in which a link is cut. A call over such a link returns `None` after the same
/// delay as a call to an unreachable server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cut {
    /// Requests do not reach the server.
    Requests,
    /// Replies do not reach the caller, although handlers run.
    Replies,
}

fn check_fraction(name: &str, share: f64) {
    assert!((0.0..=1.0).contains(&share), "{name} is {share}: it must be from 0 to 1");
}

/// The network's modes when a call is made. Programs write [`Faults`] and [`LinkFaults`] as struct
/// literals, so those never get another field. A new fault gets its field here.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Modes {
    pub(crate) reliable: bool,
    pub(crate) long_delays: bool,
    pub(crate) long_reordering: bool,
}

impl Modes {
    /// Nothing is lost or delayed.
    pub(crate) const FAULTLESS: Modes =
        Modes { reliable: true, long_delays: false, long_reordering: false };
}

/// The faults of one call, all drawn when the call is made.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct FaultPlan {
    pub(crate) request_delay: Duration,
    pub(crate) request_lost: bool,
    /// The delay after which the request arrives again.
    pub(crate) duplicate: Option<Duration>,
    /// If the reply is lost: the delay after which the call fails.
    pub(crate) reply_lost: Option<Duration>,
    pub(crate) reply_delay: Duration,
}

impl FaultPlan {
    pub(crate) fn draw(
        modes: Modes,
        faults: &Faults,
        link: &LinkFaults,
        rng: &mut CallRng,
    ) -> FaultPlan {
        let network_delay = |rng: &mut CallRng| match modes.reliable {
            true => Duration::ZERO,
            false => rng.millis_below(faults.request_delay_limit),
        };
        let on_bad = |share| if modes.reliable { 0.0 } else { share };
        let request_delay = network_delay(rng) + link.request_delay;
        let request_lost = rng.chance(on_bad(faults.request_loss)) | rng.chance(link.request_loss);
        let duplicate =
            rng.chance(on_bad(faults.duplication)).then(|| network_delay(rng) + link.request_delay);
        let reply_lost = rng.chance(on_bad(faults.reply_loss)) | rng.chance(link.reply_loss);
        let reordered = modes.long_reordering && rng.chance(faults.reordering);
        let reorder_delay = if reordered { rng.reorder_delay(faults) } else { Duration::ZERO };
        FaultPlan {
            request_delay,
            request_lost,
            duplicate,
            reply_lost: match link.cut {
                Some(Cut::Replies) => Some(draw_unreachable_delay(modes, faults, rng)),
                _ => reply_lost.then_some(Duration::ZERO),
            },
            reply_delay: reorder_delay + link.reply_delay,
        }
    }
}

/// The latency of each message in a simulation, in microseconds: from the first number up to, but
/// not including, the second. It also applies on a reliable network. On the OS, calls take real
/// time anyway.
const LATENCY_MICROS: (u64, u64) = (100, 500);

/// The settings of [`Reorder::Messages`]: `(n, shortest, octaves)`. One message in `n` is delayed,
/// by at least `shortest` microseconds. The delay lies in one of the first `octaves` octaves above
/// `shortest`, each equally likely.
const OVERTAKING_DELAYS: (u64, u64, u64) = (4, 500, 4);

/// With [`Reorder::Links`], each direction of a link has an additional latency of less than this,
/// in microseconds.
const MAX_LINK_LATENCY_MICROS: u64 = 3000;

/// Stands in for the number of the call in draws that concern the link itself.
const LINK_DRAWS: u64 = u64::MAX;

impl FaultPlan {
    /// Adds the delays that let messages overtake each other in a simulation. `link_seed` is the
    /// seed of the call's link.
    pub(crate) fn add_reordering(&mut self, reorder: Reorder, link_seed: u64, rng: &mut CallRng) {
        let [request, reply] = match reorder {
            Reorder::Off => return,
            Reorder::Messages => [rng.overtaking_delay_micros(), rng.overtaking_delay_micros()],
            Reorder::Links => {
                let mut link = CallRng::new(link_seed, LINK_DRAWS);
                [link.below(MAX_LINK_LATENCY_MICROS), link.below(MAX_LINK_LATENCY_MICROS)]
            }
        };
        self.request_delay += Duration::from_micros(request);
        self.reply_delay += Duration::from_micros(reply);
    }

    /// Adds the latency that each message has in a simulation.
    pub(crate) fn add_latency(&mut self, rng: &mut CallRng) {
        let (least, most) = LATENCY_MICROS;
        let mut latency = || Duration::from_micros(least + rng.below(most - least));
        self.request_delay += latency();
        self.reply_delay += latency();
    }
}

/// Draws how long a call to an unreachable server takes to fail.
pub(crate) fn draw_unreachable_delay(modes: Modes, faults: &Faults, rng: &mut CallRng) -> Duration {
    rng.millis_below(match modes.long_delays {
        true => faults.long_dead_delay_limit,
        false => faults.dead_delay_limit,
    })
}

/// A separate stream of random draws per call, so that no call changes another call's plan.
#[derive(Debug)]
pub(crate) struct CallRng {
    key: u64,
    draw_count: u64,
}

impl CallRng {
    pub(crate) fn new(link_seed: u64, call: u64) -> CallRng {
        CallRng { key: mix(link_seed, call), draw_count: 0 }
    }

    fn next(&mut self) -> u64 {
        self.draw_count += 1;
        mix(self.key, self.draw_count)
    }

    fn chance(&mut self, probability: f64) -> bool {
        // 53 random bits give a uniform number from 0 up to, but not including, 1.
        let fraction = (self.next() >> 11) as f64 / (1u64 << 53) as f64;
        fraction < probability
    }

    fn below(&mut self, limit: u64) -> u64 {
        // 64 bits modulo a limit of thousands: the bias is negligible.
        if limit == 0 { 0 } else { self.next() % limit }
    }

    /// Draws the delay of a message that others may overtake, in microseconds. It is usually 0.
    fn overtaking_delay_micros(&mut self) -> u64 {
        let (one_in, least, octaves) = OVERTAKING_DELAYS;
        if self.below(one_in) > 0 {
            return 0;
        }
        let from = least << self.below(octaves);
        from + self.below(from)
    }

    fn millis_below(&mut self, limit: Duration) -> Duration {
        Duration::from_millis(self.below(limit.as_millis() as u64))
    }

    fn reorder_delay(&mut self, faults: &Faults) -> Duration {
        let spread = 1 + self.below(faults.reorder_delay_spread.as_millis() as u64);
        faults.reorder_delay_base + Duration::from_millis(self.below(spread))
    }
}

#[cfg(test)]
mod tests;
