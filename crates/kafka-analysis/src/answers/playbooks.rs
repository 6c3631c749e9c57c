//! Chooses the matching playbooks that are worth a line.
//!
//! A check has a fixed threshold and no baseline. It therefore also matches a skew that is weeks old,
//! or the rebalances that follow the loss of a broker. The other analyses tell those apart.

use super::{Fault, Line, cite};
use analysis::framework::registry::PlaybookMatch;
use scan::changes::Concern;

/// The page of the checks has the rest.
const MAX_LINES: usize = 2;

pub(super) fn choose_lines(matches: Vec<PlaybookMatch>, faults: &[Fault]) -> Vec<Line> {
    let fitting = matches.into_iter().filter(|playbook| fits(&playbook.id, faults));
    fitting.filter_map(describe).take(MAX_LINES).collect()
}

fn fits(playbook: &str, faults: &[Fault]) -> bool {
    use Fault::{Health, LostBroker, Skew};
    match playbook {
        // Partitions also fail for other reasons, such as a full disk.
        "broker-loss" => [LostBroker, Skew, Health(Concern::Membership)]
            .iter()
            .any(|fault| faults.contains(fault)),
        // Both describe what happens while the brokers are otherwise sound.
        "rebalance-storm" | "missed-completion" => !faults.iter().any(|fault| fault.is_of_broker()),
        _ => true,
    }
}

fn describe(playbook: PlaybookMatch) -> Option<Line> {
    let fact = format!("Hypothesis: {}", playbook.description.trim().trim_end_matches('.'));
    Some(Line {
        fault: Fault::Playbook,
        title: format!("Suggested playbook: {}", playbook.title),
        subject: playbook.title,
        objects: Vec::new(),
        signals: Vec::new(),
        sentences: vec![cite(fact, playbook.evidence?, &playbook.page)],
        began: None,
        page: playbook.page,
    })
}

#[cfg(test)]
mod tests {
    use super::{Fault, fits};

    #[test]
    fn an_old_skew_and_the_effects_of_a_lost_broker_get_no_line() {
        let select = |faults: &[Fault]| {
            ["broker-loss", "rebalance-storm", "our-own"].map(|playbook| fits(playbook, faults))
        };
        assert_eq!(select(&[Fault::LaggingGroup]), [false, true, true]);
        assert_eq!(select(&[Fault::LostBroker, Fault::LaggingGroup]), [true, false, true]);
    }
}
