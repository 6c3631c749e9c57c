//! Records the parts of an input that a parser could not use.

use serde::Serialize;

const MAX_EXAMPLES: usize = 5;

/// Skipped lines, rows or messages, grouped by reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Skipped(Vec<Group>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Group {
    reason: &'static str,
    count: usize,
    /// The first few one-based positions.
    first: Vec<u32>,
}

impl Skipped {
    /// `reason` completes a phrase such as "3 lines ...".
    pub fn add(&mut self, position: u32, reason: &'static str) {
        let Some(group) = self.0.iter_mut().find(|group| group.reason == reason) else {
            self.0.push(Group { reason, count: 1, first: vec![position] });
            return;
        };
        group.count += 1;
        if group.first.len() < MAX_EXAMPLES {
            group.first.push(position);
        }
    }

    pub fn count(&self) -> usize {
        self.0.iter().map(|group| group.count).sum()
    }

    /// One sentence per reason: `Skipped 2 lines without text (lines 4, 9).`
    pub fn describe(&self, unit: &str) -> Vec<String> {
        let describe = |Group { reason, count, first }: &Group| {
            let unit = if *count == 1 { unit.to_owned() } else { format!("{unit}s") };
            let positions = first.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
            let more = if *count > first.len() { ", \u{2026}" } else { "" };
            format!("Skipped {count} {unit} {reason} ({unit} {positions}{more}).")
        };
        self.0.iter().map(describe).collect()
    }
}
