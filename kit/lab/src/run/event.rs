//! What the loop that runs tests tells the screen.

use crate::run::schedule::Job;
use course::Run;

/// An event of the loop. A job identifies its test by its index among the selected tests.
pub(crate) enum RunEvent<'e> {
    Started(Job),
    /// A long run has failed, and is simulated again with its log. It ends after that.
    Replaying(Job, &'e Run),
    /// A run of the job ended, and the results contain it.
    Ended(Job, &'e Run),
    /// A run that failed on a busy machine is repeated, for this reason.
    RepetitionStarted(Job, &'e str),
    RepetitionEnded(Job, &'e Run),
    /// Time has passed.
    Tick,
}
