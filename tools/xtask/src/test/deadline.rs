//! Ends a job that takes too long, and says what it was running.

use std::io;
use std::process::{Child, Command};
use std::thread;
use std::time::{Duration, Instant};

use crate::step;

/// How soon the end of a job is noticed.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// How a job's program ended.
pub enum Ending {
    Exited {
        succeeded: bool,
    },
    /// The program was killed, with these processes that it had started.
    TimedOut {
        processes: Vec<Process>,
    },
}

#[derive(Debug, PartialEq, Eq)]
pub struct Process {
    pub id: u32,
    parent_id: u32,
    pub command_line: String,
}

/// Waits for `child`. After `limit`, it kills the child and all that descends from it.
pub fn wait(mut child: Child, limit: Duration) -> io::Result<Ending> {
    let started = Instant::now();
    while started.elapsed() < limit {
        if let Some(status) = child.try_wait()? {
            return Ok(Ending::Exited { succeeded: status.success() });
        }
        thread::sleep(POLL_INTERVAL);
    }
    // Without `ps`, only the child itself can be ended.
    let mut list = Command::new("ps");
    let table = step::read(list.args(["-A", "-o", "pid=", "-o", "ppid=", "-o", "args="]), "");
    let processes = find_descendants(&table.unwrap_or_default(), child.id());
    child.kill()?;
    child.wait()?;
    let ids = processes.iter().map(|process| process.id.to_string());
    // Its status is ignored, because a process may have ended by itself meanwhile.
    Command::new("sh").args(["-c", r#"kill -s KILL "$@""#, "sh"]).args(ids).output()?;
    Ok(Ending::TimedOut { processes })
}

/// Reads the output of `ps`. Each process comes after its parent.
fn find_descendants(table: &str, root_id: u32) -> Vec<Process> {
    let mut others: Vec<Process> = table.lines().filter_map(parse_process).collect();
    let mut descendants = Vec::new();
    let mut parent_ids = vec![root_id];
    while let Some(parent_id) = parent_ids.pop() {
        for child in others.extract_if(.., |process| process.parent_id == parent_id) {
            parent_ids.push(child.id);
            descendants.push(child);
        }
    }
    descendants
}

fn parse_process(line: &str) -> Option<Process> {
    let (id, rest) = line.trim_start().split_once(' ')?;
    let (parent_id, command_line) = rest.trim_start().split_once(' ')?;
    let command_line = command_line.trim().to_owned();
    Some(Process { id: id.parse().ok()?, parent_id: parent_id.parse().ok()?, command_line })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_descendants_of_the_job_are_found() {
        let table = "    1     0 init\n   12    11 inquest serve\n   11    10 node a.mjs\n   13     1 vim\n";
        let found = find_descendants(table, 10);
        let commands: Vec<&str> = found.iter().map(|one| one.command_line.as_str()).collect();
        assert_eq!(commands, ["node a.mjs", "inquest serve"]);
    }
}
