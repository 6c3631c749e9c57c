//! Gives the explorer the stored lines of a tool's reply, in place of the entries of a file.

use super::{FileExplorer, FileRequest};
use evidence::reading::Line;
use evidence::telemetry::Roles;
use file_readers::input::clean_text;
use file_readers::logs::record::{join_traces, read_line};
use service_types::explore::{Baseline, Exploration, Task};

const ONLY_THE_REPLY: &str = "Only the lines of this reply are counted. The source may have more.";

impl FileRequest {
    /// Carries out the task on `lines`, among which it also finds the anchor.
    ///
    /// # Errors
    /// Why the task cannot be carried out, or that `is_overdue` stopped it.
    pub fn explore_reply(
        mut self,
        mut lines: Vec<Line>,
        roles: &Roles,
        is_overdue: &dyn Fn() -> bool,
    ) -> Result<Exploration, String> {
        order_by_time(&mut lines);
        let read = |line: Line| {
            read_line(self.evidence, Line { message: clean_text(line.message), ..line }, roles)
        };
        let entries = join_traces(lines.into_iter().map(read).collect(), roles);
        match &mut self.task {
            Task::Surrounding { line } | Task::Trace { line } => {
                self.anchor = entries.iter().find(|entry| entry.id == *line).cloned();
            }
            // A reply may lack earlier lines, so a pattern is called new only if the user asks for that.
            Task::Patterns { baseline } if *baseline == Baseline::Automatic => {
                *baseline = Baseline::Omitted;
            }
            _ => {}
        }
        let mut explorer = FileExplorer::new(self)?;
        for entry in entries {
            if is_overdue() {
                return Err("the search took too long".to_owned());
            }
            explorer.add(entry);
        }
        Ok(explorer.finish(vec![ONLY_THE_REPLY.to_owned()]))
    }
}

/// Puts the oldest line first, so that a stack trace follows its error. A line without a time
/// takes that of the line above.
fn order_by_time(lines: &mut [Line]) {
    let steps = || lines.iter().zip(lines.iter().skip(1)).map(|(line, next)| next.at.cmp(&line.at));
    let is_newest_first = lines.iter().all(|line| line.at.is_some())
        && steps().filter(|step| step.is_lt()).count()
            > steps().filter(|step| step.is_gt()).count();
    if is_newest_first {
        lines.reverse();
    }
    let mut above = None;
    for line in lines.iter_mut() {
        line.at = line.at.or(above);
        above = line.at;
    }
    lines.sort_by_key(|line| line.at);
}
