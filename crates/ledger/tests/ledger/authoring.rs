//! Who may change the post-mortem, and where suggested sections go.

use crate::fixture::{Fixture, by_link, names, person};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::authoring::{ReportEdit, SuggestedChange};
use ledger::model::command::Command;
use ledger::model::event::{Profile, Role};
use ledger::model::refusal::RefusalKind;
use report::{NumberPoints, build_report};

fn agent() -> Actor {
    Actor { nature: ActorKind::Agent, ..by_link("scout", Role::Coordinator) }
}

/// Lets the agent suggest a section, and returns the command that accepts it.
fn suggest(fixture: &mut Fixture, heading: &str) -> Command {
    let change = SuggestedChange {
        heading: heading.into(),
        text: "It was night.".into(),
        ..SuggestedChange::default()
    };
    fixture.execute(&agent(), change.to_command());
    let suggestion =
        fixture.state.list_suggestions().pop().expect("a suggestion").value.key.clone();
    ReportEdit::Accept { suggestion, text: None, base: None, basis: String::new() }.to_command()
}

#[test]
fn an_agent_cannot_accept_its_suggestion() {
    let mut fixture = Fixture::open();
    let accept = suggest(&mut fixture, "Luck");
    assert_eq!(fixture.try_execute(&agent(), &accept).unwrap_err().kind, RefusalKind::Forbidden);
}

#[test]
fn suggested_sections_keep_their_order_however_they_are_accepted() {
    const HEADINGS: [&str; 3] = ["First", "Second", "Third"];
    let mut fixture = Fixture::open();
    let [first, second, third] = HEADINGS.map(|heading| suggest(&mut fixture, heading));
    for accept in [third, first, second] {
        fixture.execute(&person("carla"), accept);
    }
    let numbers = NumberPoints::default();
    let report = build_report(&fixture.state, &names(), Profile::Internal, &[], &numbers).unwrap();
    let printed = report.sections.iter().map(|section| section.heading.as_str());
    assert_eq!(printed.filter(|heading| HEADINGS.contains(heading)).collect::<Vec<_>>(), HEADINGS);
}
