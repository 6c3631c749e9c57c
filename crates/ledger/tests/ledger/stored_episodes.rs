//! What the episodes of a flapping rule cost in events and in the state.

use crate::fixture::{Fixture, person};
use evidence::time::Micros;
use ledger::id::TimelineEntryId;
use ledger::model::command::{Command, NewTimelineEntry, TimelineCommand};
use ledger::model::event::{Occurred, Precision};
use ledger::rules::episodes::{Episode, History};
use ledger::subjects::alert::AlertEvent;
use serde_json::json;

const RULE: TimelineEntryId = TimelineEntryId(1);
/// As many as a reading keeps.
const MAX_EPISODES: usize = 200;

fn open_with_rule() -> Fixture {
    let mut fixture = Fixture::open();
    let alert = NewTimelineEntry::at(Occurred::point(fixture.now, Precision::Minute), "DiskFull");
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![alert] }),
    );
    fixture
}

/// Checks that the state then has `history`, and returns the size of the event in bytes.
fn record(fixture: &mut Fixture, history: &History) -> usize {
    let recorded = fixture.state.find_history(RULE).unwrap_or_default();
    let event = history.to_change_event(RULE, &recorded);
    let size = json!(event).to_string().len();
    fixture.append(&"max".into(), &[event]);
    assert_eq!(fixture.state.find_history(RULE).as_ref(), Some(history));
    size
}

fn build_episode(flap: i64) -> Episode {
    let began = Micros::from_secs(1_789_045_200 + 1_800 * flap);
    Episode::new(began, Some(began.plus_secs(600)))
}

#[test]
fn the_two_thousandth_flap_stores_no_more_than_twice_the_second() {
    let (mut fixture, mut history) = (open_with_rule(), History::default());
    let (mut event_sizes, mut state_sizes) = (Vec::new(), Vec::new());
    for episode in (0..2_000).map(build_episode) {
        history.episodes.push(Episode::new(episode.began, None));
        history.episodes.drain(..history.episodes.len().saturating_sub(MAX_EPISODES));
        let firing_size = record(&mut fixture, &history);
        history.episodes.pop();
        history.episodes.push(episode);
        event_sizes.push(firing_size + record(&mut fixture, &history));
        state_sizes.push(json!(fixture.state.find_history(RULE)).to_string().len());
    }
    assert!(event_sizes.iter().all(|size| *size <= 2 * event_sizes[1]), "{event_sizes:?}");
    assert_eq!(state_sizes[1_999], state_sizes[MAX_EPISODES]);
}

#[test]
fn a_change_can_amend_or_remove_any_episode() {
    let (mut fixture, mut history) = (open_with_rule(), History::default());
    for flaps in [&[0, 1, 2, 3][..], &[0, 1, 3], &[1, 2, 3], &[1, 1], &[1], &[5], &[]] {
        history.episodes = flaps.iter().copied().map(build_episode).collect();
        record(&mut fixture, &history);
    }
}

#[test]
fn a_change_that_cannot_be_read_leaves_the_history_as_it_was() {
    let (mut fixture, mut history) = (open_with_rule(), History::default());
    history.episodes.push(build_episode(0));
    record(&mut fixture, &history);
    let event = AlertEvent::HistoryChanged { entry: RULE, change: None }.into();
    fixture.append(&"max".into(), &[event]);
    assert_eq!(fixture.state.find_history(RULE), Some(history));
}
