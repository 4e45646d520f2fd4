import js from '@eslint/js';

const nestedAssignment = {
    selector: ':not(ExpressionStatement, ForStatement) > :matches(AssignmentExpression, UpdateExpression)',
    message: 'Give the assignment a statement of its own.',
};

export default [
    js.configs.recommended,
    // The type checker finds undefined names.
    {rules: {'no-undef': 'off', 'no-var': 'error', 'prefer-const': 'error', eqeqeq: 'error', 'no-shadow': 'error'}},
    {ignores: ['src/connection.js'], rules: {'no-restricted-syntax': ['error', nestedAssignment]}},
];
