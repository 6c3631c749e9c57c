//! The leaders of the KRaft quorum. A controller logs the loss of the leader only as information.

use crate::files::report::{Section, row};
use crate::input::Line;
use crate::input::text::after;
use evidence::display::format_count;
use evidence::time::Micros;
use std::collections::BTreeMap;

/// Bounds the memory. A quorum that fails an election every second takes a day to reach it.
const MAX_EPOCHS: usize = 100_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Quorum {
    epochs: BTreeMap<u64, Epoch>,
}

#[derive(Clone, Debug)]
struct Epoch {
    at: Option<Micros>,
    line: u32,
    has_leader: bool,
}

impl Quorum {
    /// An ordinary election logs its epoch twice: first without a leader, and then with the winner.
    pub fn read_line(&mut self, line: &Line<'_>, at: Option<Micros>) {
        let Some(Announcement { epoch, has_leader }) = Announcement::parse(line.text) else {
            return;
        };
        if let Some(known) = self.epochs.get_mut(&epoch) {
            known.has_leader |= has_leader;
        } else if self.epochs.len() < MAX_EPOCHS {
            self.epochs.insert(epoch, Epoch { at, line: line.number, has_leader });
        }
    }

    /// `None` if every epoch had a leader.
    pub fn describe_loss(&self) -> Option<String> {
        let lost = self.epochs.values().filter(|epoch| !epoch.has_leader).count();
        let scope = if self.epochs.len() == MAX_EPOCHS { "the first " } else { "" };
        let all = format_count(self.epochs.len(), "epoch");
        let ending =
            if self.epochs.values().next_back()?.has_leader { "" } else { ", including the last" };
        (lost > 0).then(|| {
            format!("The KRaft quorum had no known leader in {lost} of {scope}{all}{ending}.")
        })
    }

    pub fn build_section(&self) -> Section<'_> {
        let lost = self.epochs.iter().filter(|(_, epoch)| !epoch.has_leader);
        let rows = lost.map(|(number, epoch)| row![epoch.at, *number, epoch.line]);
        Section::table("KRaft epochs without a leader", ["Time", "Epoch", "Line"], rows)
    }
}

struct Announcement {
    epoch: u64,
    has_leader: bool,
}

impl Announcement {
    fn parse(text: &str) -> Option<Self> {
        if let Some(rest) = after(text, "In the new epoch ") {
            let (epoch, leader) = rest.split_once(", the leader is ")?;
            // Epoch 0 is the state of a new cluster before its first election.
            let epoch = epoch.parse().ok().filter(|epoch| *epoch > 0)?;
            return Some(Self { epoch, has_leader: !leader.starts_with("(none)") });
        }
        let (epoch, _) =
            after(text, "Becoming the active controller at epoch ")?.split_once(',')?;
        Some(Self { epoch: epoch.parse().ok()?, has_leader: true })
    }
}
