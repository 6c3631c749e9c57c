//! Renders a proof as Markdown. Its lines are in a fenced block, which they cannot close.

use super::text::UNREADABLE;
use super::{CodeLine, CodeLineKind, Proof, ProofContent, TableProof, TableRow};
use ledger::text::{code_block, escape_markdown, markdown_table, printable};

impl Proof {
    pub fn to_markdown(&self) -> String {
        let caption = self.render_markdown_caption(&self.detail);
        format!("{caption}\n\n{}", self.render_markdown_content()).trim_end().to_owned()
    }

    pub fn render_markdown_caption(&self, detail: &str) -> String {
        let title = format!("**{}**", escape_markdown(self.title.trim()));
        if detail.is_empty() { title } else { format!("{title} · {}", escape_markdown(detail)) }
    }

    /// Empty if the caption says everything.
    pub fn render_markdown_content(&self) -> String {
        let sentence = escape_markdown(&self.sentence);
        match &self.content {
            _ if sentence.is_empty() => self.render_generated_content(),
            ProofContent::Chart(_) => sentence,
            _ => format!("{sentence}\n\n{}", self.render_generated_content()).trim_end().to_owned(),
        }
    }

    fn render_generated_content(&self) -> String {
        match &self.content {
            ProofContent::Chart(chart) => escape_markdown(&chart.description),
            ProofContent::Code(lines) => render_code(lines),
            ProofContent::Log(_) | ProofContent::Trace(_) | ProofContent::Reported(_) => {
                render_fenced("", &self.to_text())
            }
            ProofContent::Table(table) => render_table(table),
            ProofContent::Unavailable(_) => escape_markdown(&self.to_text()),
            ProofContent::Unreadable => UNREADABLE.to_owned(),
            ProofContent::Picture | ProofContent::Outcome | ProofContent::NoMatchingLines => {
                String::new()
            }
        }
    }
}

fn render_fenced(language: &str, text: &str) -> String {
    code_block(language, &printable(text).collect::<String>())
}

/// The sign of a change comes first, where other renderers look for it.
fn render_code(lines: &[CodeLine]) -> String {
    let is_diff = lines.iter().any(|line| !line.sign().is_empty());
    let format_number = |line: &CodeLine| line.number.map(|number| format!("{number}: "));
    let width =
        lines.iter().filter_map(format_number).map(|number| number.len()).max().unwrap_or(0);
    let render = |line: &CodeLine| {
        let sign = if is_diff { format!("{:2}", line.sign()) } else { String::new() };
        let number = format_number(line).unwrap_or_default();
        match line.kind {
            CodeLineKind::Gap => format!("{sign}…"),
            CodeLineKind::FileName => format!("{sign}{}", line.text),
            _ => format!("{sign}{number:>width$}{}", line.text),
        }
    };
    let code = lines.iter().map(render).collect::<Vec<_>>().join("\n");
    render_fenced(if is_diff { "diff" } else { "" }, &code)
}

fn render_table(table: &TableProof) -> String {
    let render_row = |row: &TableRow| {
        let render_cell = |cell: &String| match escape_markdown(cell.trim()) {
            cell if table.stresses(row) && !cell.is_empty() => format!("**{cell}**"),
            cell => cell,
        };
        row.cells.iter().map(render_cell).collect()
    };
    markdown_table(&table.columns, table.rows.iter().map(render_row))
}
