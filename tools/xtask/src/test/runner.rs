//! Runs jobs from one queue, and prints each result as it arrives.

use std::collections::BTreeSet;
use std::num::NonZero;
use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use super::job::{Job, Outcome};
use crate::step::Failure;
use crate::workspace::Workspace;

/// After this much silence, the running jobs are named.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(60);

/// Every harness repeats its failures at the end, so the last lines of a log have them.
const MAX_FAILURE_LINES: usize = 200;

pub struct Runner<'a> {
    workspace: &'a Workspace,
    log_folder: &'a Path,
    keep_going: bool,
    outcomes: Mutex<Vec<Outcome>>,
}

impl<'a> Runner<'a> {
    pub fn new(workspace: &'a Workspace, log_folder: &'a Path, keep_going: bool) -> Self {
        Self { workspace, log_folder, keep_going, outcomes: Mutex::default() }
    }

    /// Starts the jobs in order. Unless it keeps going, a failure ends the queue and is an error.
    pub fn run(&self, jobs: Vec<Job>) -> Result<(), Failure> {
        // Tests spend a third of their time waiting, so more of them run than there are CPUs.
        let max_running = thread::available_parallelism().map_or(1, NonZero::get) * 3 / 2;
        let total = jobs.len();
        let mut waiting = jobs.into_iter();
        let mut running = BTreeSet::new();
        let mut is_stopping = false;
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            loop {
                while !is_stopping
                    && running.len() < max_running
                    && let Some(job) = waiting.next()
                {
                    running.insert(format!("{} {}", job.group.name(), job.name));
                    let sender = sender.clone();
                    let limit = job.group.time_limit();
                    scope.spawn(move || sender.send(job.run(self.log_folder, limit)).is_ok());
                }
                if running.is_empty() {
                    break;
                }
                let outcome = match receiver.recv_timeout(PROGRESS_INTERVAL) {
                    Ok(outcome) => outcome,
                    Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => {
                        println!("   still running: {}", join_names(&running));
                        continue;
                    }
                };
                running.remove(&format!("{} {}", outcome.group.name(), outcome.name));
                let finished = total - waiting.len() - running.len();
                println!("   [{finished:>3}/{total}] {}", describe_outcome(&outcome));
                if outcome.has_failed() {
                    println!("{}", self.describe_failure(&outcome));
                    is_stopping = !self.keep_going;
                    if is_stopping && !running.is_empty() {
                        println!("   waiting for {} (Ctrl-C stops)", join_names(&running));
                    }
                }
                self.outcomes.lock().unwrap_or_else(PoisonError::into_inner).push(outcome);
            }
        });
        if is_stopping {
            return Err(Failure::new("finish the checks", "one has failed", "see above"));
        }
        Ok(())
    }

    /// The results of every job that has run.
    pub fn into_outcomes(self) -> Vec<Outcome> {
        self.outcomes.into_inner().unwrap_or_else(PoisonError::into_inner)
    }

    fn describe_failure(&self, outcome: &Outcome) -> String {
        let lines: Vec<&str> = outcome.output.lines().collect();
        let (_, last_lines) = lines.split_at(lines.len().saturating_sub(MAX_FAILURE_LINES));
        format!(
            "\n{}\n\n   command: {}\n   whole output: {}\n",
            last_lines.join("\n"),
            outcome.command_line,
            self.workspace.short(&outcome.log).display()
        )
    }
}

fn describe_outcome(outcome: &Outcome) -> String {
    format!(
        "{:<6} {:>4} passed {:>6.1} s {:>6.1} s CPU  {:<8} {}",
        if outcome.has_failed() { "FAILED" } else { "ok" },
        outcome.counts.passed,
        outcome.elapsed.as_secs_f64(),
        outcome.cpu_time.as_secs_f64(),
        outcome.group.name(),
        outcome.name
    )
}

fn join_names(names: &BTreeSet<String>) -> String {
    names.iter().map(String::as_str).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::groups::Group;
    use std::fs;
    use std::process::Command;

    /// More than any machine runs at once.
    const JOBS: usize = 2_000;

    /// Returns whether the run was completed, and how many of the failing jobs ran.
    fn run_failing_jobs(count: usize, keep_going: bool) -> (bool, usize) {
        let name = format!("xtask-runner-{}-{keep_going}", std::process::id());
        let folder = std::env::temp_dir().join(name);
        fs::create_dir_all(&folder).unwrap();
        let workspace = Workspace::find().unwrap();
        let runner = Runner::new(&workspace, &folder, keep_going);
        let jobs = (0..count).map(|number| Job {
            group: Group::Api,
            name: number.to_string(),
            command: Command::new("false"),
        });
        let is_completed = runner.run(jobs.collect()).is_ok();
        let failures = runner.into_outcomes().iter().filter(|job| job.has_failed()).count();
        fs::remove_dir_all(&folder).unwrap();
        (is_completed, failures)
    }

    #[test]
    fn a_failure_ends_the_queue() {
        let (is_completed, failures) = run_failing_jobs(JOBS, false);
        assert!(!is_completed && (1..JOBS).contains(&failures), "{failures} ran");
    }

    #[test]
    fn every_job_runs_if_the_runner_keeps_going() {
        assert_eq!(run_failing_jobs(10, true), (true, 10));
    }
}
