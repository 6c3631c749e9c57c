//! The end of a test run: what passed, and what did not run.

use std::time::Duration;

use super::groups::{self, Group, Tier};
use super::job::Outcome;
use crate::step::{self, Failure};

/// Describes each group's result and time. `is_complete` is false if the run ended early.
pub fn describe(chosen: &[Group], outcomes: &[Outcome], is_complete: bool) -> String {
    let rows = chosen.iter().map(|group| describe_group(*group, outcomes, is_complete));
    let omitted: String = Tier::ALL.map(|tier| describe_omitted(tier, chosen)).concat();
    let heading = if omitted.is_empty() { "" } else { "\nNot run:\n" };
    let passed: usize = outcomes.iter().map(|outcome| outcome.counts.passed).sum();
    let failed: usize = outcomes.iter().map(|outcome| outcome.counts.failed).sum();
    // Without a failed test, a build has failed, and these counts would read as a success.
    let total = if is_complete || failed > 0 {
        format!("\n{passed} passed, {failed} failed\n")
    } else {
        String::new()
    };
    format!("\n{}{heading}{omitted}{total}", rows.collect::<String>())
}

/// Fails with the names of the failed jobs, if there are any.
pub fn require_success(outcomes: &[Outcome]) -> Result<(), Failure> {
    let failed: Vec<&Outcome> = outcomes.iter().filter(|outcome| outcome.has_failed()).collect();
    if failed.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = failed.iter().map(|outcome| outcome.name.as_str()).collect();
    let groups: Vec<String> = Group::ALL
        .into_iter()
        .filter(|group| failed.iter().any(|outcome| outcome.group == *group))
        .map(Group::name)
        .collect();
    Err(Failure::new(
        "pass every check",
        format!("failed: {}", names.join(", ")),
        format!("fix what is shown above, then run `cargo xtask test {}`", groups.join(" ")),
    ))
}

fn describe_group(group: Group, outcomes: &[Outcome], is_complete: bool) -> String {
    let own = || outcomes.iter().filter(move |outcome| outcome.group == group);
    let verdict = if own().any(Outcome::has_failed) {
        "FAILED"
    } else if is_complete {
        "passed"
    } else {
        "stopped"
    };
    let passed: usize = own().map(|outcome| outcome.counts.passed).sum();
    let cpu_time: Duration = own().map(|outcome| outcome.cpu_time).sum();
    format!(
        "{verdict:<8}{passed:>5} ok {:>5.1} CPU min  {:<10}{}\n",
        step::minutes(cpu_time),
        group.name(),
        group.describe()
    )
}

fn describe_omitted(tier: Tier, chosen: &[Group]) -> String {
    let mut omitted = tier.list_groups();
    omitted.retain(|group| !chosen.contains(group));
    if omitted.is_empty() { String::new() } else { groups::describe_groups(tier, &omitted) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_basic_tier_ends_by_naming_the_other_two() {
        let text = describe(&Tier::Basic.list_groups(), &[], true);
        let (ran, omitted) = text.split_once("Not run:").unwrap();
        assert_eq!(ran.matches("passed").count(), 3, "{text}");
        let commands: Vec<&str> = omitted.lines().filter(|line| line.contains("xtask")).collect();
        assert_eq!(commands, ["  cargo xtask test system", "  cargo xtask test release"]);
    }

    #[test]
    fn a_run_that_ended_early_says_of_nothing_that_it_passed() {
        let text = describe(&Tier::Basic.list_groups(), &[], false);
        assert!(!text.contains("passed"), "{text}");
    }
}
