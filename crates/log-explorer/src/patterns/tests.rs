//! For n lines now and none in a baseline of equal length, of which one line in w was sampled,
//! G = 2 n ln(1 + 1/w). A change needs 10.83. The values below were computed in Python.

use super::*;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::explore::{LineRef, Severity};

const FULL: &str = "disk is full";
const ROUTINE: &str = "request served";

/// An hour with some lines of [`FULL`] among 100 of [`ROUTINE`], each of which stands for `weight`.
fn make_sample(full_lines: u32, weight: u32) -> Sample {
    let make_line = |index: u32| LogLine {
        id: LineRef { evidence: EvidenceId(1), index },
        at: None,
        severity: Severity::Other,
        level: String::new(),
        service: String::new(),
        message: if index <= full_lines { FULL } else { ROUTINE }.to_owned(),
        fields: Vec::new(),
        has_trace: false,
    };
    let sampled = full_lines + 100;
    Sample {
        window: Window { start: Micros(0), end: Micros::from_secs(3_600) },
        total: u64::from(sampled * weight),
        lines: (1..=sampled).map(|index| (make_line(index), f64::from(weight))).collect(),
    }
}

fn find_row(current: &Sample, baseline: &Sample, counts: &[PatternCount]) -> PatternRow {
    let rows =
        find_patterns(current, Some(baseline), counts, &Roles::default(), Grouping::ByHeadline)
            .patterns;
    rows.into_iter().find(|row| row.template == FULL).expect("the pattern")
}

/// The row of 40 lines against a sampled baseline, once the source has counted both windows.
fn find_counted_row(now: u64, before: u64) -> PatternRow {
    let current = make_sample(40, 1);
    let baseline = make_sample(0, 10);
    let tally = |count| Some(Tally { count, first: Some(Micros(0)), ..Tally::default() });
    let id = find_row(&current, &baseline, &[]).id;
    let count = PatternCount { id, current: tally(now), baseline: tally(before), earlier: None };
    find_row(&current, &baseline, &[count])
}

#[test]
fn against_a_complete_baseline_a_new_pattern_needs_eight_lines() {
    // G is 9.70 for 7 lines, and 11.09 for 8.
    let judge = |lines| find_row(&make_sample(lines, 1), &make_sample(0, 1), &[]).change;
    assert_eq!([judge(7), judge(8)], [Some(Change::Rare), Some(Change::New)]);
}

#[test]
fn against_a_sampled_baseline_it_needs_more_and_is_only_possibly_new() {
    // With one line in ten, G is 10.67 for 56 lines, and 10.87 for 57.
    let judge = |lines| find_row(&make_sample(lines, 1), &make_sample(0, 10), &[]).change;
    assert_ne!(judge(56), Some(Change::PossiblyNew));
    assert_eq!(judge(57), Some(Change::PossiblyNew));
}

#[test]
fn growth_needs_both_a_doubled_rate_and_significance() {
    let judge = |now, before| find_row(&make_sample(now, 1), &make_sample(before, 1), &[]).change;
    assert_eq!(judge(100, 50), Some(Change::Grown), "G is 16.99");
    assert_eq!(judge(40, 20), Some(Change::Unchanged), "G is 6.80");
    assert_eq!(judge(190, 100), Some(Change::Unchanged), "G is 28.40, but the ratio 1.9");
}

#[test]
fn a_count_of_zero_in_the_baseline_confirms_a_new_pattern() {
    let row = find_counted_row(40, 0);
    assert_eq!((row.change, row.baseline.is_estimate), (Some(Change::New), false));
}

#[test]
fn counts_are_not_used_if_the_filters_miss_sampled_lines() {
    let row = find_counted_row(39, 0);
    assert_ne!(row.change, Some(Change::New));
    assert!(row.baseline.is_estimate && row.filters.is_empty());
}

#[test]
fn lines_that_end_early_have_not_become_rarer() {
    // One line a second, in a window of four minutes.
    let sample_until = |last_secs: u32| {
        let mut sample = make_sample(last_secs, 1);
        sample.lines.retain(|(line, _)| line.message == FULL);
        for (line, _) in &mut sample.lines {
            line.at = Some(Micros::from_secs(i64::from(line.id.index) - 1));
        }
        sample.total = last_secs.into();
        sample.window.end = Micros::from_secs(240);
        sample
    };
    for last_secs in [20, 110] {
        let row = find_row(&sample_until(last_secs), &sample_until(240), &[]);
        assert_eq!((row.change, row.ratio.map(f64::round)), (Some(Change::Unchanged), Some(1.0)));
    }
}
