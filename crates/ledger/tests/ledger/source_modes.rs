//! Marking a source as stressed or paused.

use crate::fixture::{Fixture, person};
use ledger::model::command::{Command, IncidentCommand};
use ledger::model::event::{IncidentState, SourceMode};
use ledger::model::refusal::RefusalKind;

fn pause(fixture: &mut Fixture, source: &str, why: &str) -> Result<(), RefusalKind> {
    let command = Command::Incident(IncidentCommand::SetSourceMode {
        source: source.into(),
        mode: SourceMode::Paused,
        why: why.into(),
    });
    fixture.try_execute(&person("carla"), &command).map(drop).map_err(|refusal| refusal.kind)
}

#[test]
fn a_restriction_needs_a_reason_and_one_of_the_incidents_sources() {
    let mut fixture = Fixture::open();
    assert_eq!(pause(&mut fixture, "prometheus", " "), Err(RefusalKind::Invalid));
    assert_eq!(pause(&mut fixture, "billing", "Slow."), Err(RefusalKind::Missing));
}

#[test]
fn every_way_of_ending_an_incident_lifts_its_restrictions() {
    for end in [
        Command::Incident(IncidentCommand::Resolve { summary: "Fixed.".into(), at: None }),
        Command::Incident(IncidentCommand::ChangeState {
            state: IncidentState::Resolved,
            why: String::new(),
        }),
        Command::Incident(IncidentCommand::Close { why: "Duplicate.".into() }),
    ] {
        let mut fixture = Fixture::open();
        assert_eq!(pause(&mut fixture, "prometheus", "Slow."), Ok(()));
        assert_eq!(fixture.state.source_mode("prometheus"), SourceMode::Paused);
        fixture.execute(&person("carla"), end);
        assert_eq!(fixture.state.source_mode("prometheus"), SourceMode::Normal);
        assert_eq!(pause(&mut fixture, "prometheus", "Slow."), Err(RefusalKind::Conflict));
    }
}
