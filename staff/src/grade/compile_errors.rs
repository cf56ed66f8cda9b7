//! Explains to students why their submission does not compile. They do not see the compiler's
//! output.

use crate::work_tree::CompileLimits;
use course::{added_dependencies, dependencies, real_dependencies};
use std::collections::BTreeMap;
use std::time::Duration;

/// The limits for compiling a submission. A normal one takes a few seconds and half a GiB.
pub const SUBMISSION_COMPILE_LIMITS: CompileLimits = CompileLimits {
    time: Duration::from_secs(600),
    cpu_time: Duration::from_secs(60),
    memory_mib: 4096,
};

/// Returns the explanation for a student who does not see the compiler's output. `manifests`
/// contains the submitted manifests, by crate name.
pub fn explain_compile_error(said: &str, manifests: &BTreeMap<String, String>) -> String {
    if ["memory allocation of", "(signal: "].iter().any(|end| said.contains(end)) {
        let CompileLimits { cpu_time, memory_mib, .. } = SUBMISSION_COMPILE_LIMITS;
        let seconds = cpu_time.as_secs();
        return format!(
            "it takes more than {seconds} s of CPU time or {memory_mib} MiB to compile"
        );
    }
    let error = first_error(said);
    if let Some(why) =
        manifests.iter().find_map(|(name, text)| explain_missing_crate(name, text, &error))
    {
        return format!("it does not compile: {error}; {why}");
    }
    // This code may compile on the student's own machine, so the message explains the restriction.
    let is_of_ours = ["`std", "`labdisk", "`labrpc", "`labrt", "`log"];
    let is_name = error.starts_with("error[E04") && is_of_ours.iter().any(|it| error.contains(it));
    let is_refused = is_name || ["cannot find macro", "unsafe"].iter().any(|it| error.contains(it));
    let why =
        "; submissions may not use files, the network, processes, the environment or unsafe code";
    format!("it does not compile: {error}{}", if is_refused { why } else { "" })
}

/// Explains why a crate in the student's manifest is missing, if the error is about such a crate.
fn explain_missing_crate(name: &str, manifest: &str, error: &str) -> Option<String> {
    let words: Vec<&str> = error.split(|it: char| !it.is_alphanumeric() && it != '_').collect();
    let is_in_error = |name: &str| words.contains(&name.replace('-', "_").as_str());
    let real = real_dependencies(manifest);
    if let Some((real, what)) = real.iter().find(|(real, _)| is_in_error(real)) {
        return Some(format!("{name}/Cargo.toml names the real {real}, and {what}"));
    }
    let added = added_dependencies(name, manifest);
    let missing = added.iter().find(|added| is_in_error(added))?;
    let allowed = dependencies(name).join(", ");
    Some(format!("{name}/Cargo.toml adds {missing}, but {name} can use only {allowed}"))
}

pub fn first_error(said: &str) -> String {
    let mut lines = said.lines().skip_while(|line| !line.starts_with("error"));
    // If the compiler could not start, the reason comes from a shell or the sandbox.
    let other = || said.lines().find(|line| !line.trim().is_empty());
    let error = lines.next().or_else(other).unwrap_or("the compiler gave no reason");
    let place = lines.next().and_then(|line| line.trim_start().strip_prefix("--> "));
    place.map_or_else(|| error.to_owned(), |place| format!("{error} ({place})"))
}

#[cfg(test)]
mod tests;
