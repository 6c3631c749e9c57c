//! Shares in results.

/// Rounds a share to a number of decimals. Only none is 0, and only all is 1.
pub(crate) fn round_share(share: f64, decimals: i32) -> f64 {
    /// Sums of weights are not exact.
    const TOLERANCE: f64 = 1e-9;
    let scale = 10_f64.powi(decimals);
    let steps = (share * scale).round();
    let is_partial = share > TOLERANCE && share < 1.0 - TOLERANCE;
    (if is_partial { steps.clamp(1.0, scale - 1.0) } else { steps }) / scale
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_share_is_not_rounded_to_none_or_all() {
        let shares = [0.0, 0.000_04, 0.136_27, 0.999_96, 1.0].map(|it| super::round_share(it, 4));
        assert_eq!(shares, [0.0, 0.0001, 0.1363, 0.9999, 1.0]);
    }
}
