//! How a retraction affects dependent claims.

use crate::fixture::{Fixture, names, person, record};
use evidence::reading::Outcome;
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, FindingId, ParagraphId, RetractionId, TimelineEntryId};
use ledger::model::command::{
    Command, NewTimelineEntry, NoteCommand, RetractionCommand, TimelineCommand,
};
use ledger::model::event::{
    AffirmedClaim, Amendment, CitationKind, Cite, Event, EvidenceEvent, FindingEvent, Material,
    NoteEvent, Occurred, Precision, Provenance, RetractionEvent, TimelineEntryKind, TimelineEvent,
};
use ledger::model::refusal::RefusalKind;
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, apply, fold};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use views::finding::{finding_page, retraction_page};
use views::note::paragraph_page;
use views::parts::RetractionWarning;
use views::timeline_entry::timeline_entry_page;

fn flags_of(state: &State, id: AnyId) -> Option<RetractionWarning> {
    let (names, who) = (names(), "carla".into());
    match id {
        AnyId::FindingId(id) => finding_page(state, &names, &who, id)?.finding.marked,
        AnyId::ParagraphId(id) => paragraph_page(state, &names, &who, id)?.entry.marked,
        AnyId::MomentId(id) => timeline_entry_page(state, &names, &who, id)?.moment.marked,
        _ => None,
    }
}

fn retract(claim: impl Into<AnyId>, refuted_by: EvidenceId) -> Command {
    Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: vec![refuted_by.into()],
        why: "It always reads zero.".into(),
        believed: String::new(),
    })
}

fn affirm(claims: &[AnyId]) -> Command {
    Command::Retraction(RetractionCommand::Affirm {
        claims: claims.to_vec(),
        why: "The dumps show the same.".into(),
    })
}

/// F-1 depends on E-1, F-2 on E-2 and F-1, and N-1 on F-2. Also returns E-3 as refuting evidence.
fn chain() -> (Fixture, EvidenceId) {
    let mut fixture = Fixture::open();
    fixture.record_finding("The queue is fine.");
    let other = fixture.run_query(Outcome::Value, "7");
    fixture.execute(&person("max"), record("So it is elsewhere: F-1.", vec![other]));
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Elsewhere, says F-2.".into() }),
    );
    let refuting = fixture.run_query(Outcome::Value, "500");
    (fixture, refuting)
}

#[test]
fn retracting_evidence_flags_transitive_dependents() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(EvidenceId(1), refuting));
    let through: Vec<Option<AnyId>> =
        [FindingId(1).into(), FindingId(2).into(), ParagraphId(1).into()]
            .into_iter()
            .map(|id: AnyId| flags_of(&fixture.state, id).expect("marked").falls[0].through)
            .collect();
    assert_eq!(through, [None, Some(FindingId(1).into()), Some(FindingId(2).into())]);
}

#[test]
fn warning_counts_lost_and_total_supports() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    let marked = flags_of(&fixture.state, FindingId(2).into()).expect("marked");
    assert_eq!((marked.lost, marked.supports), (1, 2));
}

#[test]
fn page_separates_unsupported_from_partly_supported_claims() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    let page = retraction_page(&fixture.state, &names(), &"carla".into(), RetractionId(1))
        .expect("a page");
    let ids = |dependents: &[views::finding::Dependent]| {
        dependents.iter().map(|item| item.id).collect::<Vec<_>>()
    };
    assert_eq!(
        (ids(&page.rests), ids(&page.leans)),
        (vec![ParagraphId(1).into()], vec![FindingId(2).into()])
    );
}

#[test]
fn reaffirming_clears_a_claim_and_its_dependents() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    fixture.execute(&person("max"), affirm(&[FindingId(2).into()]));
    assert_eq!(
        [
            flags_of(&fixture.state, FindingId(2).into()),
            flags_of(&fixture.state, ParagraphId(1).into())
        ],
        [None, None]
    );
}

#[test]
fn later_retraction_flags_a_reaffirmed_claim_again() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    fixture.execute(&person("max"), affirm(&[FindingId(2).into()]));
    fixture.execute(&person("max"), retract(EvidenceId(2), refuting));
    let dependencies = flags_of(&fixture.state, FindingId(2).into()).expect("marked").falls;
    assert_eq!(
        dependencies.iter().map(|dependency| dependency.claim).collect::<Vec<_>>(),
        [EvidenceId(2).into()]
    );
}

#[test]
fn reaffirming_an_unflagged_claim_does_nothing() {
    let (mut fixture, _) = chain();
    let seq = fixture.state.seq;
    fixture.execute(&person("max"), affirm(&[FindingId(2).into()]));
    assert_eq!(fixture.state.seq, seq);
}

#[test]
fn retracted_claim_cannot_be_reaffirmed() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    let refusal = fixture
        .try_execute(&person("max"), &affirm(&[FindingId(1).into()]))
        .expect_err("already retracted");
    assert_eq!(
        (refusal.kind, refusal.why.as_str()),
        (RefusalKind::Conflict, "F-1 was already retracted")
    );
}

#[test]
fn timeline_entry_can_be_retracted() {
    let (mut fixture, refuting) = chain();
    let entries = vec![NewTimelineEntry::at(
        Occurred::point(fixture.now, Precision::Minute),
        "It restarted.",
    )];
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    fixture.execute(&person("max"), retract(TimelineEntryId(1), refuting));
    let page = timeline_entry_page(&fixture.state, &names(), &"carla".into(), TimelineEntryId(1))
        .expect("a page");
    assert_eq!(page.moment.fallen.map(|beside| beside.retraction), Some(RetractionId(1)));
}

#[test]
fn questions_and_retractions_cannot_be_retracted() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(FindingId(1), refuting));
    for claim in ["Q-1", "R-1"] {
        let claim: AnyId = claim.parse().expect("an id");
        let refusal = fixture
            .try_execute(&person("max"), &retract(claim, refuting))
            .expect_err("not a retractable claim");
        assert_eq!(
            (refusal.kind, refusal.why.starts_with(&claim.to_string())),
            (RefusalKind::Invalid, true),
            "{}",
            refusal.why
        );
    }
}

#[test]
fn evidence_cannot_justify_its_own_retraction() {
    let (mut fixture, _) = chain();
    let refusal = fixture
        .try_execute(&person("max"), &retract(EvidenceId(1), EvidenceId(1)))
        .expect_err("it is the same");
    assert_eq!(refusal.why, "E-1 cannot be the evidence for its own retraction");
}

#[test]
fn retracted_evidence_cannot_support_a_new_finding() {
    let (mut fixture, refuting) = chain();
    fixture.execute(&person("max"), retract(EvidenceId(1), refuting));
    let refusal = fixture
        .try_execute(&person("max"), &record("Still fine.", vec![EvidenceId(1)]))
        .expect_err("already retracted");
    assert_eq!(refusal.why, "E-1 was retracted");
}

const ITEMS_PER_KIND: u32 = 7;

/// Maps a number to an evidence, finding, paragraph or timeline ID.
fn item_id(number: u32) -> AnyId {
    match number % 4 {
        0 => EvidenceId(number / 4 + 1).into(),
        1 => FindingId(number / 4 + 1).into(),
        2 => ParagraphId(number / 4 + 1).into(),
        _ => TimelineEntryId(number / 4 + 1).into(),
    }
}

fn cites() -> impl Strategy<Value = Vec<Cite>> {
    let cite = (0..ITEMS_PER_KIND * 4, any::<bool>()).prop_map(|(number, depends)| {
        let how = if depends { CitationKind::RestsOn } else { CitationKind::Mentions };
        Cite { id: item_id(number), line: None, how }
    });
    prop::collection::vec(cite, 0..4)
}

/// Generates ledgers with arbitrary citations (including cycles), retractions, reaffirmations and
/// revisions.
fn ledgers() -> impl Strategy<Value = Vec<Event>> {
    let written =
        (0..ITEMS_PER_KIND, 0..3_u32, cites()).prop_map(|(number, kind, cites)| match kind {
            0 => Event::Finding(FindingEvent::Recorded {
                finding: FindingId(number + 1),
                stream: "metrics".into(),
                text: String::new(),
                cites,
                severity: None,
                pass: 0,
            }),
            1 => Event::Note(NoteEvent::ParagraphWritten {
                paragraph: ParagraphId(number + 1),
                pass: 0,
                text: String::new(),
                cites,
            }),
            _ => Event::Timeline(TimelineEvent::Added {
                moment: TimelineEntryId(number + 1),
                occurred: Occurred::point(Micros(0), Precision::Day),
                text: String::new(),
                cites,
                stream: None,
                kind: TimelineEntryKind::Moment,
                told: Provenance::default(),
            }),
        });
    let amended = (0..ITEMS_PER_KIND, cites()).prop_map(|(number, cites)| {
        Event::Finding(FindingEvent::Amended {
            finding: FindingId(number + 1),
            old: String::new(),
            new: String::new(),
            cites,
            why: Amendment::Slip,
        })
    });
    let revised = (0..ITEMS_PER_KIND, 0..30_u64, cites()).prop_map(|(number, base, cites)| {
        Event::Note(NoteEvent::ParagraphRevised {
            paragraph: ParagraphId(number + 1),
            bases: vec![base],
            text: String::new(),
            cites,
        })
    });
    let retracted = (0..ITEMS_PER_KIND * 4, 1..9_u32).prop_map(|(number, retraction)| {
        Event::Retraction(RetractionEvent::Retracted {
            retraction: RetractionId(retraction),
            claim: item_id(number),
            killed_by: Vec::new(),
            why: String::new(),
            believed: String::new(),
        })
    });
    let affirmed = (0..ITEMS_PER_KIND * 4, 1..9_u32).prop_map(|(number, retraction)| {
        Event::Retraction(RetractionEvent::Affirmed {
            claims: vec![AffirmedClaim {
                claim: item_id(number),
                despite: vec![RetractionId(retraction)],
            }],
            why: String::new(),
        })
    });
    let evidence = (1..=ITEMS_PER_KIND).map(|number| {
        Event::Evidence(EvidenceEvent::Added {
            evidence: EvidenceId(number),
            stream: "metrics".into(),
            title: String::new(),
            material: Material::Paste,
            raw: None,
            question: None,
        })
    });
    let evidence: Vec<Event> = evidence.collect();
    let later = prop::collection::vec(
        prop_oneof![6 => written, 1 => amended, 1 => revised, 2 => retracted, 1 => affirmed],
        0..60,
    );
    later.prop_map(move |later| evidence.iter().cloned().chain(later).collect())
}

/// Reference implementation, iterated to a fixed point. A retraction flags an active item that was
/// not reaffirmed despite it and depends on the retracted claim or on an item it already flags.
fn reference_flags(state: &State) -> BTreeSet<(AnyId, RetractionId)> {
    let mut depends: BTreeMap<AnyId, Vec<AnyId>> = BTreeMap::new();
    let supporting = |cites: &[Cite]| {
        cites
            .iter()
            .filter(|cite| cite.how == CitationKind::RestsOn)
            .map(|cite| cite.id)
            .collect::<Vec<_>>()
    };
    for finding in state.findings.values() {
        depends.insert(finding.id.into(), supporting(&finding.cites));
    }
    for entry in state.moments.values() {
        depends.insert(entry.id.into(), supporting(&entry.cites));
    }
    for paragraph in state.paragraphs.values() {
        let heads = paragraph
            .versions
            .iter()
            .filter(|version| paragraph.heads.contains(&version.stamp.seq));
        depends.insert(
            paragraph.id.into(),
            heads.flat_map(|version| supporting(&version.cites)).collect(),
        );
    }
    let affirmed = |id: AnyId, retraction| {
        state.affirmed.get(&id).into_iter().flatten().any(|item| item.despite.contains(&retraction))
    };
    let mut flags = BTreeSet::new();
    loop {
        let before = flags.len();
        for (id, cited) in depends.iter().filter(|(id, _)| !state.is_retracted(**id)) {
            for (claim, retraction) in &state.fallen {
                let reached =
                    cited.iter().any(|item| item == claim || flags.contains(&(*item, *retraction)));
                if reached && !affirmed(*id, *retraction) {
                    flags.insert((*id, *retraction));
                }
            }
        }
        if flags.len() == before {
            return flags;
        }
    }
}

proptest! {
    #[test]
    fn flags_match_the_reference_implementation(events in ledgers()) {
        let entries = events.into_iter().zip(1..).map(|(event, seq)| {
            Entry {seq, at: Micros(0), wall: Micros(0), actor: "max".into(), kind: String::new(), event: Content::Event(event)}
        });
        let state = fold(entries);
        let all = (0..ITEMS_PER_KIND * 4).map(item_id);
        let flags: BTreeSet<(AnyId, RetractionId)> = all
            .flat_map(|id| flags_of(&state, id).into_iter().flat_map(move |marked| marked.falls.into_iter().map(move |dependency| (id, dependency.retraction))))
            .collect();
        prop_assert_eq!(flags, reference_flags(&state));
    }
}

#[test]
fn reaffirming_an_unknown_claim_is_a_problem() {
    let affirmed = Event::Retraction(RetractionEvent::Affirmed {
        claims: vec![AffirmedClaim { claim: FindingId(9).into(), despite: Vec::new() }],
        why: String::new(),
    });
    let mut state = State::default();
    apply(
        &mut state,
        &Entry {
            seq: 1,
            at: Micros(0),
            wall: Micros(0),
            actor: "max".into(),
            kind: String::new(),
            event: Content::Event(affirmed),
        },
    );
    assert_eq!(state.problems[0].what, "names F-9, which is not there");
}
