//! One program of a test run: a test file, a test binary or a linter.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::deadline::{self, Ending, Process};
use super::groups::Group;
use crate::step;

/// Runs a program, and then writes the CPU time that it and its children used to the file `$0`.
const TIMED_SCRIPT: &str = r#""$@"; status=$?; times > "$0"; exit $status"#;

/// The arguments of Chromium's processes fill several lines each.
const MAX_COMMAND_CHARS: usize = 160;

pub struct Job {
    pub group: Group,
    /// Usually a path in the checkout.
    pub name: String,
    pub command: Command,
}

/// How a job ended.
pub struct Outcome {
    pub group: Group,
    pub name: String,
    pub counts: Counts,
    pub elapsed: Duration,
    pub cpu_time: Duration,
    /// The shell line that repeats the job.
    pub command_line: String,
    pub log: PathBuf,
    pub output: String,
}

/// Numbers of tests. A linter or a compatibility check counts as one.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Counts {
    pub passed: usize,
    pub failed: usize,
}

impl Job {
    /// Runs the job for at most `limit`, with its output in a file of `log_folder`. A pipe would stay
    /// open as long as any server that a failed test left behind.
    pub fn run(self, log_folder: &Path, limit: Duration) -> Outcome {
        let stem = format!("{}-{}", self.group.name(), self.name.replace(['/', ' '], "-"));
        let log = log_folder.join(format!("{stem}.log"));
        let times_file = log_folder.join(format!("{stem}.times"));
        let started = Instant::now();
        let ending = run_timed(&self.command, &log, &times_file, limit);
        let printed = String::from_utf8_lossy(&fs::read(&log).unwrap_or_default()).into_owned();
        let (succeeded, output) = match ending {
            Ok(Ending::Exited { succeeded }) => (succeeded, printed),
            Ok(Ending::TimedOut { processes }) => {
                (false, printed + &describe_timeout(limit, &processes))
            }
            Err(reason) => (false, format!("could not start: {reason}")),
        };
        let times = fs::read_to_string(times_file).unwrap_or_default();
        Outcome {
            group: self.group,
            counts: count_tests(&output, succeeded),
            elapsed: started.elapsed(),
            cpu_time: parse_children_time(&times).unwrap_or_default(),
            command_line: step::format_command(&self.command),
            name: self.name,
            log,
            output,
        }
    }
}

impl Outcome {
    pub fn has_failed(&self) -> bool {
        self.counts.failed > 0
    }
}

/// Both harnesses name a test that has not ended in the output, which precedes this.
fn describe_timeout(limit: Duration, processes: &[Process]) -> String {
    let minutes = step::minutes(limit);
    let mut text = format!("\nThe job was stopped after {minutes:.0} minutes. It was running:\n");
    for Process { id, command_line, .. } in processes {
        text.push_str(&format!("{id:>8} {command_line:.MAX_COMMAND_CHARS$}\n"));
    }
    text
}

fn run_timed(
    command: &Command,
    log: &Path,
    times_file: &Path,
    limit: Duration,
) -> io::Result<Ending> {
    let mut shell = Command::new("sh");
    shell.args(["-c", TIMED_SCRIPT]).arg(times_file);
    shell.arg(command.get_program()).args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => shell.env(name, value),
            None => shell.env_remove(name),
        };
    }
    if let Some(folder) = command.get_current_dir() {
        shell.current_dir(folder);
    }
    let file = File::create(log)?;
    let child = shell.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file).spawn()?;
    deadline::wait(child, limit)
}

/// Adds the user and system time on the second line of `times`, such as `0m1.500s 0m0.250s`.
fn parse_children_time(times: &str) -> Option<Duration> {
    let parse = |time: &str| {
        let (minutes, seconds) = time.strip_suffix('s')?.split_once('m')?;
        let seconds = seconds.replace(',', ".").parse::<f64>().ok()?;
        Duration::try_from_secs_f64(minutes.parse::<f64>().ok()? * 60.0 + seconds).ok()
    };
    times.lines().nth(1)?.split_whitespace().map(parse).sum()
}

/// Takes the numbers from the closing lines of the output, and the verdict from the exit status.
fn count_tests(output: &str, succeeded: bool) -> Counts {
    let summaries: Vec<Counts> = output.lines().filter_map(parse_summary_line).collect();
    let passed = summaries.iter().map(|counts| counts.passed).sum();
    let failed: usize = summaries.iter().map(|counts| counts.failed).sum();
    if !succeeded {
        Counts { passed, failed: failed.max(1) }
    } else if summaries.is_empty() {
        Counts { passed: 1, failed: 0 }
    } else {
        Counts { passed, failed: 0 }
    }
}

/// Reads a closing line of Rust's test harness or of Node's.
fn parse_summary_line(line: &str) -> Option<Counts> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let number = |word: &str| word.parse::<usize>().ok();
    let (passed, failed) = match words.as_slice() {
        ["test", "result:", _, passed, "passed;", failed, ..] => (number(passed)?, number(failed)?),
        ["ℹ", "pass", passed] => (number(passed)?, 0),
        ["ℹ", "fail" | "cancelled", failed] => (0, number(failed)?),
        _ => return None,
    };
    Some(Counts { passed, failed })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_are_counted_from_each_harness() {
        let rust = "test result: ok. 7 passed; 0 failed; 1 ignored\ntest result: FAILED. 2 passed; 3 failed; 0 ignored";
        assert_eq!(count_tests(rust, false), Counts { passed: 9, failed: 3 });
        let node = "ℹ tests 6\nℹ pass 4\nℹ fail 1\nℹ cancelled 1\n";
        assert_eq!(count_tests(node, false), Counts { passed: 4, failed: 2 });
        assert_eq!(count_tests("Finished", true), Counts { passed: 1, failed: 0 });
    }

    #[test]
    fn a_program_that_fails_after_its_tests_passed_has_failed() {
        assert_eq!(count_tests("ℹ pass 4\nℹ fail 0\n", false), Counts { passed: 4, failed: 1 });
    }

    #[test]
    fn a_job_that_hangs_fails_with_its_output_and_is_ended() {
        let folder = std::env::temp_dir().join(format!("xtask-job-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", "echo started: waiting; sleep 600; echo ended"]);
        let job = Job { group: Group::Api, name: "hang".to_owned(), command };
        let outcome = job.run(&folder, Duration::from_secs(2));
        fs::remove_dir_all(&folder).unwrap();
        assert!(outcome.has_failed());
        let (printed, running) = outcome.output.split_once("It was running:").unwrap();
        assert!(printed.starts_with("started: waiting\n\nThe job was stopped"), "{printed}");
        assert!(running.lines().any(|line| line.ends_with(" sleep 600")), "{running}");
    }

    #[test]
    fn the_cpu_time_is_that_of_the_children() {
        let times = "0m0.001s 0m0.002s\n1m2.500s 0m0,250s\n";
        assert_eq!(parse_children_time(times), Some(Duration::from_millis(62_750)));
    }
}
