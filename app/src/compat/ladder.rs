//! Percentiles as a ladder: p50 to p75 wide, to p95 narrow, to p99 a line; the healthy window hollow on the left, the incident's solid on the
//! right. All ladders of a page share one logarithmic scale, 0.1 ms to 10 s.

use evidence::kafka::Spread;
use std::fmt::Write;

/// Pixels from the top for 0.1 ms.
const BOTTOM: f64 = 122.0;
/// Pixels of ten times as much.
const DECADE: f64 = 22.8;
/// The lines of the scale.
const LINES: [(f64, &str); 6] = [
    (0.1, "0.1 ms"),
    (1.0, "1 ms"),
    (10.0, "10 ms"),
    (100.0, "100 ms"),
    (1_000.0, "1 s"),
    (10_000.0, "10 s"),
];
/// The parts of a ladder: from which to which percentile, and how wide in pixels; 0 is a line.
const PARTS: [(u16, u16, f64); 3] = [(500, 750, 20.0), (750, 950, 10.0), (950, 990, 0.0)];

/// Percentiles in thousandths, in milliseconds, the lowest first.
type Ladder = [(u16, Spread)];

/// The shapes of both ladders as SVG. Numbers only, so nothing has to be escaped.
pub fn shapes(healthy: &Ladder, incident: &Ladder, moved: bool, with_scale: bool) -> String {
    let mut svg = String::new();
    for (ms, label) in LINES {
        let (y, left) = (height(ms), if with_scale { 44 } else { 0 });
        // Writing to a string does not fail.
        let _ = write!(svg, "<path class=\"grid\" d=\"M{left} {y:.1}H150\"/>");
        if with_scale {
            let _ = write!(svg, "<text x=\"0\" y=\"{:.1}\">{label}</text>", y + 4.0);
        }
    }
    ladder(&mut svg, healthy, 66.0, ("d-w", "d-base"));
    ladder(
        &mut svg,
        incident,
        112.0,
        if moved { ("d-wi m", "d-inc m") } else { ("d-wi", "d-inc") },
    );
    svg
}

fn ladder(svg: &mut String, ladder: &Ladder, x: f64, (line, block): (&str, &str)) {
    let at = |wanted: u16| {
        ladder.iter().find(|(permille, _)| *permille == wanted).map(|(_, spread)| spread)
    };
    for (from, to, width) in PARTS {
        let (Some(from), Some(to)) = (at(from), at(to)) else { continue };
        let (bottom, top) = (height(from.middle), height(to.middle));
        let _ = if width == 0.0 {
            write!(svg, "<path class=\"{line}\" d=\"M{x} {top:.1}V{bottom:.1}\"/>")
        } else {
            // Equal percentiles are still seen.
            let tall = (bottom - top).max(1.5);
            write!(
                svg,
                "<rect class=\"{block}\" x=\"{:.1}\" y=\"{top:.1}\" width=\"{width}\" height=\"{tall:.1}\"/>",
                x - width / 2.0
            )
        };
    }
    if let [(_, only)] = ladder {
        let _ = write!(
            svg,
            "<rect class=\"{block}\" x=\"{:.1}\" y=\"{:.1}\" width=\"20\" height=\"2\"/>",
            x - 10.0,
            height(only.middle)
        );
    }
}

/// Pixels from the top; what is off the scale stands at its end.
fn height(ms: f64) -> f64 {
    (BOTTOM - DECADE * (ms.max(0.1) / 0.1).log10()).clamp(BOTTOM - 5.0 * DECADE, BOTTOM)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(steps: &[(u16, f64)]) -> Vec<(u16, Spread)> {
        let spread = |ms| Spread { middle: ms, low: ms, high: ms, readings: 1 };
        steps.iter().map(|(permille, ms)| (*permille, spread(*ms))).collect()
    }

    #[test]
    fn one_scale_for_all_and_its_ends_hold_what_is_beyond() {
        assert_eq!([0.0, 0.1, 1.0, 10_000.0, 1e9].map(height), [122.0, 122.0, 99.2, 8.0, 8.0]);
    }

    #[test]
    fn a_ladder_has_the_parts_whose_percentiles_are_there() {
        let whole = at(&[(500, 1.0), (750, 2.0), (950, 5.0), (990, 9.0)]);
        let drawn = shapes(&whole, &at(&[(750, 60.0)]), true, false);
        assert_eq!(drawn.matches("class=\"d-base\"").count(), 2);
        assert_eq!(drawn.matches("class=\"d-w\"").count(), 1);
        assert_eq!(drawn.matches("class=\"d-inc m\"").count(), 1);
        assert!(!drawn.contains("<text"), "the scale is written once, in the first column");
    }
}
