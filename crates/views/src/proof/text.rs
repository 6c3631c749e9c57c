//! A proof as plain text, and the wording that its HTML and Markdown share with it.

use super::{CodeLine, CodeLineKind, LogEntry, Proof, ProofContent, RootException, SpanRow};
use evidence::display::format_latency;
use evidence::time::Micros;

/// Stands between the cells of a quoted table, which is also readable as text.
pub const CELL_SEPARATOR: &str = " │ ";
pub(super) const UNREADABLE: &str = "The stored response could not be read.";
const MICROS_PER_MILLI: f64 = 1000.0;

impl Proof {
    /// What follows the title: the detail, and then the source and the time.
    pub fn describe(&self) -> String {
        let parts = [self.detail.as_str(), self.origin.as_str()].into_iter();
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
    }

    /// The content without the title.
    pub fn to_text(&self) -> String {
        let lines: Vec<String> = match &self.content {
            ProofContent::Chart(chart) => return chart.description.clone(),
            ProofContent::Unavailable(reason) => {
                return format!("This figure cannot be shown: {reason}.");
            }
            ProofContent::Picture => return String::new(),
            ProofContent::Outcome | ProofContent::NoMatchingLines => return self.detail.clone(),
            ProofContent::Unreadable => return format!("[{} could not be read]", self.evidence),
            ProofContent::Code(lines) => lines.iter().map(CodeLine::to_text).collect(),
            ProofContent::Log(entries) => entries.iter().map(LogEntry::to_text).collect(),
            ProofContent::Trace(spans) => spans.iter().map(SpanRow::to_text).collect(),
            ProofContent::Table(table) => {
                let rows = table.rows.iter().map(|row| &row.cells);
                let rows = [&table.columns].into_iter().chain(rows);
                rows.map(|cells| cells.join(CELL_SEPARATOR)).collect()
            }
            ProofContent::Reported(lines) => lines.clone(),
        };
        lines.join("\n")
    }
}

impl CodeLine {
    /// The sign of a changed line, as in a patch.
    pub(super) fn sign(&self) -> &'static str {
        match self.kind {
            CodeLineKind::Added => "+",
            CodeLineKind::Removed => "-",
            CodeLineKind::Unchanged | CodeLineKind::Gap | CodeLineKind::FileName => "",
        }
    }

    fn to_text(&self) -> String {
        match (self.kind, self.number) {
            (CodeLineKind::Gap, _) => "…".to_owned(),
            (_, Some(number)) => format!("{number}: {}{}", self.sign(), self.text),
            (_, None) => format!("{}{}", self.sign(), self.text),
        }
    }
}

impl LogEntry {
    /// The time, the level and the message.
    pub(super) fn format_head(&self) -> String {
        let format_time = if self.shows_day { Micros::day_time } else { Micros::clock };
        let parts = [self.at.map(format_time), self.level.clone(), Some(self.message.clone())];
        parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    pub(super) fn to_text(&self) -> String {
        let mut lines = vec![self.format_head()];
        if let Some(exception) = &self.exception {
            lines.push(format!("{}{}", exception.name, exception.format_message()));
            lines.extend(exception.format_frame());
        }
        lines.join("\n")
    }
}

impl RootException {
    /// What follows the name.
    pub(super) fn format_message(&self) -> String {
        if self.message.is_empty() || self.name.is_empty() {
            return self.message.clone();
        }
        format!(": {}", self.message)
    }

    pub(super) fn format_frame(&self) -> Option<String> {
        self.frame.as_ref().map(|frame| format!("  at {frame}"))
    }
}

impl SpanRow {
    pub(super) fn format_duration(&self) -> String {
        if !self.has_end {
            return "No end".to_owned();
        }
        let micros = self.interval.end.saturating_sub(self.interval.start);
        format_latency(micros as f64 / MICROS_PER_MILLI)
    }

    fn to_text(&self) -> String {
        let Self { depth, service, operation, marks, .. } = self;
        let labels: Vec<&str> = marks
            .iter()
            .map(|mark| mark.label.as_str())
            .filter(|label| !label.is_empty())
            .collect();
        let labels =
            if labels.is_empty() { String::new() } else { format!(" ({})", labels.join("; ")) };
        format!("{}{service} {operation}: {}{labels}", "  ".repeat(*depth), self.format_duration())
    }
}
