//! Timed build steps and subprocess helpers with actionable errors.

use std::fmt::{self, Display};
use std::io::{self, Write as _};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

/// The advice that follows a failed build.
pub const FIX_BUILD: &str = "fix the compiler errors above, then try again";

/// How soon a running program's end or cancellation is noticed.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Set when a task of [`run_together`] fails, which ends the programs of the others.
static IS_CANCELLED: AtomicBool = AtomicBool::new(false);

/// A failed task: the attempted operation, the cause and a suggested fix.
#[derive(Debug)]
pub struct Failure {
    attempted: String,
    reason: String,
    next: String,
}

impl Failure {
    /// `attempted` completes "could not ...", `next` is what the reader should do.
    pub fn new(
        attempted: impl Into<String>,
        reason: impl Display,
        next: impl Into<String>,
    ) -> Self {
        Self { attempted: attempted.into(), reason: reason.to_string(), next: next.into() }
    }
}

impl Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "could not {}\n  reason: {}\n  next:   {}",
            self.attempted, self.reason, self.next
        )
    }
}

/// The steps taken so far and how long each took.
pub struct Steps {
    started: Instant,
    done: Vec<(String, Duration)>,
}

impl Steps {
    /// Starts the clock of the whole command.
    pub fn start() -> Self {
        Self { started: Instant::now(), done: Vec::new() }
    }

    /// Prints `name`, runs `work` and records its duration, even on failure.
    pub fn run<T>(
        &mut self,
        name: &str,
        work: impl FnOnce() -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        println!("== {name}");
        let started = Instant::now();
        let outcome = work();
        self.done.push((name.to_owned(), started.elapsed()));
        outcome
    }

    /// Prints the duration of each step and the total.
    pub fn report(&self) {
        println!();
        for (name, took) in &self.done {
            println!("{:>6.1} min  {name}", minutes(*took));
        }
        println!("{:>6.1} min  total", minutes(self.started.elapsed()));
    }
}

/// A duration in minutes.
pub fn minutes(duration: Duration) -> f64 {
    duration.as_secs_f64() / 60.0
}

/// Work that can run beside other work.
pub struct Task<'a> {
    name: &'static str,
    work: Box<dyn FnOnce() -> Result<(), Failure> + Send + 'a>,
}

impl<'a> Task<'a> {
    pub fn new(name: &'static str, work: impl FnOnce() -> Result<(), Failure> + Send + 'a) -> Self {
        Self { name, work: Box::new(work) }
    }
}

/// Runs the tasks at the same time. The first failure cancels the others, so that their output
/// does not bury its cause.
pub fn run_together(tasks: Vec<Task<'_>>) -> Result<(), Failure> {
    let started = Instant::now();
    let first_failure = OnceLock::new();
    thread::scope(|scope| {
        for Task { name, work } in tasks {
            let first_failure = &first_failure;
            scope.spawn(move || match work() {
                Ok(()) => println!("   done after {:.1} min: {name}", minutes(started.elapsed())),
                Err(failure) => {
                    first_failure.get_or_init(|| failure);
                    IS_CANCELLED.store(true, Ordering::Relaxed);
                }
            });
        }
    });
    first_failure.into_inner().map_or(Ok(()), Err)
}

/// Asks a question on the terminal. Only "y" and "yes" agree.
pub fn confirm(question: &str) -> bool {
    print!("{question} [y/N] ");
    let mut answer = String::new();
    let asked = io::stdout().flush().and_then(|()| io::stdin().read_line(&mut answer));
    asked.is_ok() && matches!(answer.trim().to_lowercase().as_str(), "y" | "yes")
}

/// Runs `command` with its output shown; `next` says what to do when it fails.
pub fn run(command: &mut Command, next: &str) -> Result<(), Failure> {
    println!("   {}", format_command(command));
    let status = command.stdin(Stdio::null()).spawn().and_then(wait).map_err(|reason| {
        Failure::new(format!("start `{}`", format_command(command)), reason, next)
    })?;
    if status.success() {
        Ok(())
    } else {
        Err(Failure::new(format!("finish `{}`", format_command(command)), status, next))
    }
}

fn wait(mut child: Child) -> io::Result<ExitStatus> {
    loop {
        if IS_CANCELLED.load(Ordering::Relaxed) {
            child.kill()?;
        }
        if let Some(status) = child.try_wait()? {
            return Ok(status);
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// Runs `command` silently and returns what it wrote to its standard output.
pub fn read(command: &mut Command, next: &str) -> Result<String, Failure> {
    let output = command.stdin(Stdio::null()).output().map_err(|reason| {
        Failure::new(format!("start `{}`", format_command(command)), reason, next)
    })?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr).trim().to_owned();
        return Err(Failure::new(
            format!("finish `{}`", format_command(command)),
            format!("{}: {stderr}", output.status),
            next,
        ));
    }
    String::from_utf8(output.stdout).map_err(|reason| {
        Failure::new(format!("read the output of `{}`", format_command(command)), reason, next)
    })
}

/// Formats the command as a shell line, including its environment variables.
pub fn format_command(command: &Command) -> String {
    let variables = command.get_envs().filter_map(|(name, value)| {
        Some(format!("{}={}", name.to_string_lossy(), value?.to_string_lossy()))
    });
    let words = std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|word| word.to_string_lossy().into_owned());
    let quoted = variables
        .chain(words)
        .map(|word| if word.contains(' ') { format!("'{word}'") } else { word });
    quoted.collect::<Vec<String>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_command_is_named_with_its_reason_and_the_next_step() {
        let failure =
            run(Command::new("sh").args(["-c", "exit 3"]), "look at the script").unwrap_err();
        assert_eq!(
            failure.to_string(),
            "could not finish `sh -c 'exit 3'`\n  reason: exit status: 3\n  next:   look at the script"
        );
    }

    #[test]
    fn a_program_that_is_not_there_is_named() {
        let failure = run(&mut Command::new("no-such-program"), "install it").unwrap_err();
        assert!(
            failure
                .to_string()
                .starts_with("could not start `no-such-program`\n  reason: No such file"),
            "{failure}"
        );
    }

    #[test]
    fn a_failed_step_records_its_duration() {
        let mut steps = Steps::start();
        let outcome = steps.run("one", || Err::<(), _>(Failure::new("do it", "no", "nothing")));
        assert!(outcome.is_err());
        assert_eq!(steps.done.len(), 1);
    }
}
