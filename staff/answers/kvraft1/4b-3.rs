//! The flag for doubt is outside the loop, because an attempt of any round may have been applied.
//! The pause comes after a whole round, so the clerk finds an existing leader without waiting.

// ---- kvraft1/src/clerk.rs, from the reference: PAUSE, Clerk::ask
